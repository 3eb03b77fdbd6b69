export const kinds = {
  task: {
    area: { type: "string", index: true },
    title: { type: "string" },
    photo: { type: "bytes" },
    votes: { merge: "counter" },
    notes: { merge: "map" },
  },
};
