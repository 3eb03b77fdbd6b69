// A page written for release 7339533. A test compiles it against that release and against this version.
import { type Client, defineKinds, rejectedWrites } from "@concordat/concordat/client";

const kinds = defineKinds({ task: { area: { type: "string" }, title: { type: "string" } } });

export const listRejectedTitles = (db: Client<typeof kinds>): (string | undefined)[] =>
  db
    .status()
    .rejected.flatMap((rejected) => rejectedWrites(db, "task", rejected))
    .map(({ changes }) => changes.title?.toUpperCase());
