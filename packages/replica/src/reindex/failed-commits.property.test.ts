/*
 * Schema changes, writes and restarts alternate while random commits fail because the disk is full. A query may fail
 * meanwhile, but a query that answers must return the same entries as a scan.
 */
import type { Uuid } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { seededRandom } from "../../../../scripts/testing/seeded-random.js";
import { openReplica, type Replica, type Schema } from "../index.js";
import { fillingDisk } from "../testing/filling-disk.js";
import { manualClock } from "../testing/manual-clock.js";

const ACCEPTS_ALL = { "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value }) } } as const;

const rules = fc.constantFrom({}, { index: true }, { ordered: true }, { index: true, ordered: true });
const schemas = fc.record({
  colour: fc.oneof(rules, fc.constant({ unique: true })),
  size: fc.oneof({ arbitrary: rules, weight: 4 }, fc.constant({ index: true, validate: ACCEPTS_ALL })),
});

const steps = fc.record({
  action: fc.constantFrom("create", "create", "modify", "delete", "set schema", "restart", "restart", "wait"),
  schema: fc.nat(2),
  number: fc.nat(255),
  /** The disk is full once it has accepted this many commits in the step. */
  commitsLeft: fc.constantFrom(0, 1, 2, 3, Number.POSITIVE_INFINITY),
});

const letJobsRun = async () => {
  for (let turn = 0; turn < 5; turn += 1) await new Promise((resolve) => setImmediate(resolve));
};

const ignoreFullDisk = (error: { code?: string }) => {
  if (error.code !== "store_full" && error.code !== "not_indexed") throw error;
  return undefined;
};

test.for(["kinds", "attributes"])("queries equal a scan while commits fail, with %s", (form) =>
  fc.assert(
    fc.property(
      fc.tuple(schemas, schemas, schemas),
      fc.array(steps, { minLength: 25, maxLength: 40 }),
      async (versions, history) => {
        const [storage, clock, random] = [fillingDisk(), manualClock(), seededRandom(1)];
        const open = (schema: Schema): Promise<Replica> =>
          openReplica({
            storage,
            clock,
            random,
            ...(form === "kinds" ? { kinds: { item: schema } } : { attributes: schema }),
          } as never);
        let db = await open(versions[0]);
        const items = () => (form === "kinds" ? (db as unknown as { kinds: { item: Replica } }).kinds.item : db);
        const uuids: Uuid[] = [];
        const expectQueriesToEqualScan = async () => {
          const { entries } = await db.list({ limit: 100 });
          const conditions = [0, 1, 2].map((size) => ["size", size]);
          for (const [name = "", value] of [...conditions, ["colour", entries.at(-1)?.attributes.colour ?? ""]]) {
            const expected = entries.filter(({ attributes }) => attributes[name as string] === value);
            const found = await items()
              .query({ where: { [name as string]: value } } as never)
              .catch(ignoreFullDisk);
            if (found) expect(found.entries.map(({ uuid }) => uuid).sort()).toEqual(expected.map(({ uuid }) => uuid));
          }
        };
        try {
          for (const [at, { action, commitsLeft, number, schema }] of history.entries()) {
            const [values, next] = [{ colour: `colour ${at}`, size: number % 3 }, versions[schema] as Schema];
            const known = uuids[number % uuids.length];
            const isWrite = ["create", "modify", "delete"].includes(action);
            storage.commitsLeft = isWrite && commitsLeft > 0 ? Number.POSITIVE_INFINITY : commitsLeft;
            if (action === "create") {
              const prefix = (number * 256 + at).toString(16).padStart(4, "0");
              const uuid = `${prefix}0000-0000-4000-8000-000000000000` as Uuid;
              if (await items().create(values, { uuid }).catch(ignoreFullDisk)) uuids.push(uuid);
            } else if (action === "modify" && known) await items().modify(known, values).catch(ignoreFullDisk);
            else if (action === "delete" && known)
              await items()
                .delete(known)
                .then(() => uuids.splice(uuids.indexOf(known), 1), ignoreFullDisk);
            else if (action === "wait") clock.advance(60_000);
            else if (action === "set schema" && form === "attributes") await db.setSchema(next).catch(ignoreFullDisk);
            else {
              await db.close();
              db = await open(next);
            }
            await letJobsRun();
            await expectQueriesToEqualScan();
          }
          storage.commitsLeft = Number.POSITIVE_INFINITY;
          clock.advance(3_600_000);
          await letJobsRun();
          await expectQueriesToEqualScan();
          expect((await db.verify()).problems).toEqual([]);
        } finally {
          await db.close();
        }
      },
    ),
  ),
);
