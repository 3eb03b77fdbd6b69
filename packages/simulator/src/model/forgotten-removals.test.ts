import { NO_LINEAGE, type Ruv, type ServerUuid, type Uuid } from "@concordat/crdt";
import { expect, test } from "vitest";
import { forgottenRemovals } from "./forgotten-removals.js";
import { History, type RecordedChange } from "./history.js";

const [forked, partner] = ["forked", "partner"] as [ServerUuid, ServerUuid];
const creation = { uuid: "entry" as Uuid, ts: 10, server: forked };

const ruvOf = (server: ServerUuid, seen: number, purged: number): Ruv =>
  new Map([[server, { seen, purged, lineage: NO_LINEAGE }]]);

test.each([
  ["may undo a purged deletion of an entry that no partner had confirmed", 9, 20, [20]],
  ["must not undo a purged deletion of an entry that a partner had confirmed", 10, 20, []],
  ["must not undo a deletion that has not been purged", 9, 19, []],
])("healing a fork %s", (_, known, purged, undone) => {
  const history = new History();
  const change = { node: 0, status: "acknowledged", mayBeMissing: false } as const;
  const before: RecordedChange["before"] = { ruv: ruvOf(forked, 10, 0), early: new Set() };
  history.add({ ...change, ts: 10, server: forked, operations: [{ kind: "create", creation }] });
  history.add({ ...change, ts: 20, server: partner, before, operations: [{ kind: "delete", creation }] });
  history.fork(forked, 10);
  const fork = { server: forked, knownMicros: known, witness: ruvOf(partner, 20, purged) };
  expect(forgottenRemovals(history, fork).map(({ ts }) => ts)).toEqual(undone);
});
