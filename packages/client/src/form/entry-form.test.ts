import { expect, test } from "vitest";
import { memoryClientStorage, openClient } from "../index.js";
import { EntryForm, type FormClient } from "./entry-form.js";

const trimmed = {
  "~standard": { version: 1, vendor: "test", validate: (text: unknown) => ({ value: String(text).trim() }) },
} as const;
const kinds = {
  task: { title: { type: trimmed }, place: { type: "string" }, votes: { merge: "counter" }, notes: { merge: "map" } },
} as const;

const setUp = async () => {
  const db = await openClient({ url: "/sync", user: "ann", kinds, storage: memoryClientStorage(), autoSync: false });
  const attributes = { title: "roof", place: "here", votes: 1, notes: { a: 1 } };
  const uuid = await db.kinds.task.create(attributes);
  const form = new EntryForm(db as unknown as FormClient, "task", { uuid, attributes }, () => undefined);
  return {
    db,
    form,
    stored: async () => (await db.kinds.task.get(uuid))?.attributes,
    colleague: (changes: object) => db.kinds.task.modify(uuid, changes).then(() => form.refresh()),
    type: (values: Record<string, unknown>) => {
      form.draft().set(values);
      return form.draft().save();
    },
  };
};

test("typing during saves loses nothing, even if a validator transforms the text", async () => {
  const { db, form, stored, type } = await setUp();
  const saves: Promise<void>[] = [];
  for (const [at, letter] of [..." is wet and needs a new gutter"].entries()) {
    const { title, votes } = form.draft().values;
    saves.push(type({ title: title + letter, votes: Number(votes) + 1 }));
    for (let turn = 0; turn < 4 * at; turn += 1) await Promise.resolve();
    expect(form.draft().conflicts).toEqual([]);
  }
  await Promise.all(saves);
  expect(await stored()).toMatchObject({ title: "roof is wet and needs a new gutter", votes: 31 });
  expect([form.draft().isDirty, db.status().rejected]).toEqual([false, []]);
});

test.for(["mine", "theirs"] as const)("conflicts are reported, and can be resolved as %s", async (choice) => {
  const { colleague, form, stored } = await setUp();
  form.draft().set({ title: "mine", votes: 2, notes: { a: "mine", b: 1 } });
  await colleague({ title: "theirs", place: "there", votes: { increment: 10 }, notes: { a: "theirs", c: 1 } });
  const { conflicts, resolve, save, values } = form.draft();
  expect(values).toMatchObject({ title: "mine", place: "there" });
  expect(conflicts).toMatchObject([{ attribute: "title", theirs: "theirs" }, { attribute: "notes" }]);
  for (const { attribute } of conflicts) resolve(attribute, choice);
  await save();
  const merged = { title: choice, place: "there", votes: 12, notes: { a: choice, b: 1, c: 1 } };
  expect([await stored(), form.draft().values]).toEqual([merged, merged]);
});

test("a count is rejected if a colleague has assigned another count while the form was open", async () => {
  const { colleague, form, stored } = await setUp();
  form.draft().set({ votes: 2 });
  await colleague({ votes: 11 });
  expect(form.draft().conflicts).toEqual([{ attribute: "votes", theirs: 11 }]);
  await form.draft().save();
  expect(form.draft()).toMatchObject({ values: { votes: 2 }, rejected: [{ code: "version_mismatch" }] });
  expect(await stored()).toMatchObject({ votes: 11 });
});

test.for([
  ["mine", 1],
  ["theirs", 10],
] as const)("a clash of two counts can be resolved as %s, and a later sale still counts", async ([choice, votes]) => {
  const { colleague, form, stored } = await setUp();
  form.draft().set({ votes: 2 });
  await colleague({ votes: 11 });
  form.draft().resolve("votes", choice);
  await colleague({ votes: { increment: -1 } });
  expect(form.draft().conflicts).toEqual([]);
  await form.draft().save();
  expect([await stored(), form.draft().rejected]).toMatchObject([{ votes }, []]);
});

test.for([
  ["retry", "abc"],
  ["discard", "theirs"],
] as const)("rejected text stays in the form until the user chooses to %s", async ([action, title]) => {
  const { colleague, db, form, stored, type } = await setUp();
  form.draft().set({ title: "a" });
  await colleague({ title: "theirs" });
  for (const text of ["ab", "abc"]) await type({ title: text });
  expect(form.draft()).toMatchObject({
    values: { title: "abc" },
    conflicts: [],
    rejected: [{ code: "version_mismatch" }],
  });
  await db[action](form.draft().rejected[0]?.id as string);
  await form.refresh();
  expect([await stored(), form.draft()]).toMatchObject([{ title }, { values: { title }, rejected: [] }]);
});

test("an edit that cannot be saved stays in the form until it is reset", async () => {
  const { form, type } = await setUp();
  await expect(type({ place: 7 })).rejects.toMatchObject({ code: "entry_invalid", attribute: "place" });
  expect(form.draft()).toMatchObject({ isDirty: true, values: { place: 7 } });
  form.draft().reset();
  expect(form.draft()).toMatchObject({ isDirty: false, values: { place: "here" } });
});

test("an edit in place of a nested value is saved once it is passed to set", async () => {
  const { form, stored, type } = await setUp();
  const notes = form.draft().values.notes as { a: number };
  notes.a = 2;
  const saving = type({ notes });
  notes.a = 3;
  await saving;
  expect(await stored()).toMatchObject({ notes: { a: 2 } });
});
