import { deriveEntryUuid } from "@concordat/client/protocol";
import { defineKinds, openReplica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { type FuzzTarget, Violation } from "./fuzz-target.js";
import { damagedText } from "./text-damage.js";
import { JSON_WORDS } from "./text-targets.js";

const kinds = defineKinds({
  task: {
    area: { type: "string", index: true },
    title: { type: "string" },
    data: { type: "json" },
    parent: { reference: "task", belongs: "cascade" },
    tags: { merge: "set" },
    notes: { merge: "map" },
    votes: { merge: "counter" },
  },
});

const OWN = "33333333-3333-4333-8333-333333333333" as Uuid;
const FOREIGN = "33333333-3333-4333-8333-333333333334" as Uuid;
const SECRET = "not for this user";

const register = (value: unknown, seen?: unknown) => ({ merge: "register", value, seen });
const create = { op: "create", kind: "task", uuid: await deriveEntryUuid("ann", "salt"), salt: "salt" };
const modify = { op: "modify", kind: "task", uuid: OWN };

const OPERATIONS = [
  [{ ...create, changes: { parent: register(OWN), data: register({ a: [{ $bytes: "aGk=" }, { $object: null }] }) } }],
  [{ ...modify, changes: { title: register("b", "a"), votes: { merge: "counter", increment: 2 } } }],
  [{ ...modify, changes: { tags: { merge: "set", add: ["a", { $integer: "7" }], remove: [1.5] } } }],
  [{ ...modify, changes: { notes: { merge: "map", set: { a: 1 }, remove: ["b"], seen: { b: 2 } } } }],
  [{ ...modify, changes: { parent: register(FOREIGN), area: register("other", "own") } }],
  [{ op: "delete", kind: "task", uuid: FOREIGN, changes: {} }],
  [
    { ...modify, isCondition: true, changes: { notes: register({ a: 1 }, { a: 1 }) } },
    { op: "delete", kind: "task", uuid: FOREIGN, seen: { task: "AAAAAAAA" }, changes: {} },
  ],
];

const WORDS = [...JSON_WORDS, OWN, FOREIGN, '"__proto__"', '"kind"', '"counter"', '"delete"', '"token":"AQ",'];

/**
 * Returns a fuzz target for the sync route that offline clients use. No request may cause a server error or access
 * another area.
 */
export const openSyncTarget = async (): Promise<FuzzTarget> => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  await db.kinds.task.create({ area: "own", title: "a" }, { uuid: OWN });
  await db.kinds.task.create({ area: "other", title: SECRET }, { uuid: FOREIGN });
  const version = (await db.get(FOREIGN))?.version;
  const errors: unknown[] = [];
  const sync = createSync(db, {
    rightsOf: () => ({ user: "ann", reads: ["own"], writes: ["own"], kinds: ["task"] }),
    replicationTimeoutMs: 0,
    onError: (error) => errors.push(error),
    onRejection: () => undefined,
  });
  const bodiesAfter = (last: number): string[] =>
    OPERATIONS.map((operations) => {
      const [tags, writes] = [[["gone", "task", "tag"]], [{ number: last + 1, nonce: 7, operations, isRetry: true }]];
      return JSON.stringify({ version: 1, user: "ann", client: "c", last, floor: 1, tags, writes, waitMs: 0 });
    });
  return {
    name: "sync requests",
    share: 4,
    input: (random) => {
      // Each transaction needs a new number, or the route would find an existing receipt and skip the transaction.
      const bodies = bodiesAfter(random.below(2 ** 30));
      return damagedText(random.pick(bodies), random, WORDS, bodies);
    },
    read: async (body) => {
      const headers = { "content-type": "application/json" };
      const response = await sync(
        new Request("http://localhost/sync", { method: "POST", headers, body: String(body) }),
      );
      const text = await response.text();
      if (response.status >= 500) throw new Violation(`The route failed with ${text}: ${errors.join("; ")}`);
      if (text.includes(SECRET) || (await db.get(FOREIGN))?.version !== version)
        throw new Violation("A request has read or written an entry outside the user's rights.");
      return response.ok;
    },
    isRefusal: () => false,
  };
};
