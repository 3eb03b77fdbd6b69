// These tests run random histories on two full nodes and three sites, and check the result against a log of every
// write. See packages/replica/src/replication/site/README.md. A failure prints the shortest history that reproduces it.
// Add that history to the last test to replay it.
import * as fc from "fast-check";
import { test } from "vitest";
import { checkHistory } from "../testing/site-history/check-history.js";
import { FULL_NODES, NODES, SITES } from "../testing/site-history/site-world.js";

const AREAS = ["all", ...SITES, "archive"];
const ITEMS = [0, 1, 2, 3, 4, 5];
/** The number of frames after which a connection breaks. 0 means never. */
const CUTS = [0, 0, 2, 3, 4, 5];

type Steps = fc.WeightedArbitrary<string>;

/** Generates a step with one word from each list. */
const step = (weight: number, action: string, ...choices: readonly (readonly unknown[])[]): Steps => ({
  weight,
  arbitrary: fc
    .tuple(...choices.map((words) => fc.constantFrom(...words)))
    .map((words) => [action, ...words].join(" ")),
});

/**
 * A site receives an entry, writes to it, and then switches to the full node that has not yet received the entry's
 * move.
 */
const lateWrite: Steps = {
  weight: 4,
  arbitrary: fc
    .tuple(fc.constantFrom(...SITES), fc.boolean(), fc.constantFrom(...AREAS), fc.nat(4))
    .map(([site, isReversed, area, choice]) => {
      const [near, far] = isReversed ? FULL_NODES.toReversed() : FULL_NODES;
      const last = [
        `write ${site} -1`,
        `up ${site} 0`,
        `delete ${site} -1`,
        `child ${site} -1`,
        `move ${site} -1 ${area}`,
      ];
      const arrival = `create ${near} ${area}; pull ${far} 0; switch ${site} ${near}; move ${near} -1 ${site}; down ${site} 0`;
      return `${arrival}; write ${site} -1; ${last[choice]}; switch ${site} ${far}`;
    }),
};

const EVERYDAY = [
  step(5, "create", NODES, AREAS),
  step(14, "write", NODES, ITEMS),
  step(9, "move", [...NODES, ...FULL_NODES], ITEMS, AREAS),
  step(1, "delete", NODES, ITEMS),
  step(14, "sync", SITES),
  step(4, "down", SITES, CUTS),
  step(4, "up", SITES, CUTS),
  step(7, "pull", FULL_NODES, CUTS),
  step(4, "switch", SITES, FULL_NODES),
  step(3, "accept", FULL_NODES),
  lateWrite,
];
const FAMILIES = [step(9, "child", NODES, ITEMS), step(3, "adopt", NODES, ITEMS, ITEMS)];
const RIGHTS = [step(3, "rights", SITES, [...SITES, "none"], FULL_NODES)];
const LOSSES = [step(2, "lose", FULL_NODES), step(3, "backup", FULL_NODES), step(3, "restore", FULL_NODES)];
const ROLLBACKS = [step(6, "boot", NODES), step(9, "snapshot", NODES), step(9, "rollback", NODES)];
const PURGES = [step(2, "purge"), step(3, "delete", FULL_NODES, ITEMS)];
const KEYS = [step(12, "save", NODES, SITES, [0, 1]), step(10, "fixed", NODES, SITES)];
const REJECTIONS = [step(4, "reject", FULL_NODES)];

const RUNS = Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 3);

test.each<[string, readonly Steps[], string[]?]>([
  ["parents and children", FAMILIES],
  ["changed rights", [...FAMILIES, ...RIGHTS]],
  ["limited and rejected moves", [...FAMILIES, ...REJECTIONS], ["s*"]],
  ["lost and restored full nodes", [...FAMILIES, ...LOSSES]],
  ["rolled-back disks", [...FAMILIES, ...ROLLBACKS]],
  ["purges", [...FAMILIES, ...PURGES]],
  ["saved keys and fixed uuids", KEYS],
])("sites lose no writes and leak no data with %s", async (_, special, gives) => {
  const steps = fc.noShrink(fc.noBias(fc.oneof(...EVERYDAY, ...special)));
  const histories = fc.noBias(fc.array(steps, { maxLength: 90, size: "max" })).map((all) => all.join("; "));
  await fc.assert(
    fc.property(histories, (history) => checkHistory(history, gives)),
    { numRuns: RUNS },
  );
});

test.each([
  [
    "a full node that moves a child after its rollback does not fork",
    "create h1 s1; child h1 0; pull h2 0; sync s1; snapshot h1; write h1 0; pull h2 0; rollback h1; move s1 0 s2; up s1 0; create h1 all",
  ],
  [
    "a site that is rolled back while its write waits loses no increment",
    "create h1 all; snapshot h1; move h1 -1 s1; down s1 0; rollback h1; sync s1; snapshot s1; write s1 -1; up s1 0; rollback s1; down s1 0; write s1 -1; up s1 0",
  ],
  [
    "a full node keeps the last copy of a waiting write when the site's next offer is acceptable",
    "create h2 all; pull h1 0; move h2 -1 s3; down s3 0; write s3 -1; switch s3 h1; snapshot s3; write s3 -1; up s3 0; rollback s3",
  ],
])("%s", (_, history) => checkHistory(history));
