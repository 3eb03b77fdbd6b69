import { defineKinds } from "concordat/client";

/** The schema, which the server and the page share. The area of a task is the team that it belongs to. */
export const kinds = defineKinds({
  task: {
    area: { type: "string", required: true, index: true, fixed: true },
    title: { type: "string", required: true },
    notes: { type: "string", default: "" },
    status: { type: "string", default: "todo" },
    author: { type: "string", required: true },
    isPrivate: { type: "boolean", default: false },
    addedAt: { type: "date", required: true },
    votes: { merge: "counter", default: 0 },
  },
});
