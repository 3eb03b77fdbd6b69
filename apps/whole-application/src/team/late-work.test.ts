import { expect, it } from "vitest";
import type { Fields } from "../model/row.js";
import { NO_CHANGES, type Write } from "../model/write.js";
import { JOB } from "../world/schema.js";
import { findLateWork } from "./late-work.js";

const jobOf = (uuid: string): string => (uuid === "task" ? "job" : uuid);

const write = (op: Write["op"], uuid: string, fields: Fields = {}): Write => ({
  ...NO_CHANGES,
  op,
  kind: JOB,
  uuid,
  fields,
});

const note = write("modify", "job", { note: "done" });
const status = write("modify", "job", { status: "open" });
const increment = { ...write("modify", "job"), increment: 1 };

it.each([
  ["an edit of the same attribute", true, note, note],
  ["an edit of another attribute", false, note, status],
  ["an edit of a new entry", true, write("create", "job"), note],
  ["an edit of another entry", false, write("create", "other"), note],
  ["an increment after an increment", false, increment, increment],
  ["an edit after a condition", false, { ...status, isCondition: true }, status],
  ["a task for a reopened job", true, status, write("create", "task")],
  ["a task for an edited job", false, note, write("create", "task")],
  ["an edit of a moved job's task", true, write("modify", "job", { area: "south" }), write("modify", "task")],
  ["the deletion of a new task's job", true, write("create", "task"), write("delete", "job")],
])("%s depends on the late write: %s", (_name, isDependent, late, next) => {
  const history = [
    { author: "late", writes: [late] },
    { author: "punctual", writes: [next] },
  ];
  expect(findLateWork(history, new Set(["late"]), jobOf)).toEqual(isDependent ? history : history.slice(0, 1));
});

it("work depends on a late device through other work, but never on that device's later work", () => {
  const history = [
    { author: "first", writes: [note] },
    { author: "late", writes: [note] },
    { author: "second", writes: [note, status] },
    { author: "third", writes: [write("create", "task")] },
  ];
  expect(findLateWork(history, new Set(["late"]), jobOf)).toEqual(history.slice(1));
});
