import { connection } from "next/server";
import type { ReactNode } from "react";
import { getDb } from "../lib/db";
import { GUEST } from "../lib/kinds";
import { addNote } from "./actions";
import { NoteForm } from "./note-form";

export default async function ServerPage(): Promise<ReactNode> {
  // Render this page for each request, and not during the build.
  await connection();
  const db = await getDb();
  const { entries } = await db.kinds.note.query({ where: { area: GUEST.area }, orderBy: "text" });
  return (
    <>
      <h1>Notes ({entries.length})</h1>
      <NoteForm action={addNote} />
      <ul>
        {entries.map(({ uuid, attributes }) => (
          <li key={uuid}>
            <span>{attributes.text}</span> Likes: {attributes.likes}
          </li>
        ))}
      </ul>
    </>
  );
}
