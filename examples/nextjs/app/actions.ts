"use server";

import { revalidatePath } from "next/cache";
import { getDb } from "../lib/db";
import { GUEST } from "../lib/kinds";

export const addNote = async (form: FormData): Promise<void> => {
  const text = form.get("text");
  if (typeof text !== "string" || text === "") throw new Error("The note is empty. Enter some text.");
  const db = await getDb();
  await db.kinds.note.create({ area: GUEST.area, text });
  revalidatePath("/");
};
