import { defineKinds } from "concordat/client";

/** The schema, which the server and the browser share. */
export const kinds = defineKinds({
  note: {
    area: { type: "string", required: true, index: true },
    text: { type: "string", required: true, ordered: true },
    likes: { merge: "counter", default: 0 },
  },
});

/** Every visitor is the same user, in the same area. A real application takes both from the session. */
export const GUEST = { user: "guest", area: "home" };
