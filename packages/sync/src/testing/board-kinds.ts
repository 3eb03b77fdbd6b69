import { defineKinds } from "@concordat/replica";

const area = { type: "string", index: true, fixed: false } as const;

/** The schema of a task board. `salary` and `review` are kinds that ordinary users cannot access. */
export const KINDS = defineKinds({
  task: {
    area,
    title: { type: "string", required: true },
    status: { type: "string", default: "open" },
    code: { type: "string", uniqueWith: ["area"] },
    due: { type: "date", ordered: true },
    blockedBy: { reference: "task" },
    votes: { merge: "counter", default: 0 },
    tags: { merge: "set", type: "string", default: [] },
    notes: { merge: "map", default: {} },
  },
  comment: { task: { reference: "task", belongs: "cascade", required: true }, text: { type: "string" } },
  project: { area, name: { type: "string" } },
  review: { project: { reference: "project", belongs: "cascade" } },
  salary: { area, cents: { type: "integer" } },
});

const { title, code: _, ...unchanged } = KINDS.task;

/** A later version of the schema, which renames `title`, drops `code` and adds `size`. */
export const LATER_KINDS = defineKinds({
  ...KINDS,
  task: { ...unchanged, name: { ...title, stored: "title" }, size: { type: "integer", default: 1 } },
});
