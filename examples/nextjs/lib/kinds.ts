import { defineKinds } from "concordat/client";

/** The schema, which the server and the browser share. */
export const kinds = defineKinds({
  note: {
    area: { type: "string", required: true, index: true, fixed: true },
    text: { type: "string", required: true, ordered: true },
    likes: { merge: "counter", default: 0 },
  },
  photo: {
    area: { type: "string", index: true, fixed: true },
    note: { reference: "note", required: true, belongs: "cascade" },
    image: { type: "file" },
  },
});

/** Every visitor is the same user, in the same area. A real application takes both from the session. */
export const GUEST = { user: "guest", area: "home" };
