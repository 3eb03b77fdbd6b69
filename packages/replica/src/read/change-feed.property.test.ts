import { randomUuid, type Uuid } from "@concordat/crdt";
import type { Storage } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type AttributeChanges, REMOVE, ReplicaError, type ReplicaOptions } from "../index.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { max } from "../testing/custom-merge-types.js";
import { goBack, photographDisk } from "../testing/disks.js";
import { FollowingCopy } from "../testing/following-copy.js";
import {
  closeAll,
  expectSound,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

/** One step in a random scenario with two nodes: the node whose feed is read, and its partner. */
type Step =
  | { readonly kind: "write"; readonly at: number; readonly entry: number; readonly changes: AttributeChanges }
  | { readonly kind: "delete"; readonly at: number; readonly entry: number }
  | { readonly kind: "pull"; readonly at: number; readonly afterFrames: number | undefined }
  | { readonly kind: "follow"; readonly changesMax: number | undefined }
  | { readonly kind: "schema" | "restart"; readonly schema: number }
  | { readonly kind: "purge" | "refresh" | "back-up" | "restore" | "photograph" | "go-back" };

const UUIDS: readonly Uuid[] = Array.from({ length: 4 }, (_, index) =>
  randomUuid<Uuid>(new Uint8Array(16).fill(index + 1)),
);

/** Readers see the same entries differently under each of these schemas. */
const SCHEMAS: readonly Pick<ReplicaOptions, "attributes" | "uniqueConflict">[] = [
  { attributes: { tags: { merge: "set" } } },
  { attributes: { tags: { merge: "set", unique: true }, email: { unique: true }, high: { merge: max } } },
  { attributes: { tags: { merge: "set", reference: true }, owner: { reference: true }, email: { index: true } } },
  {
    attributes: { tags: { merge: "set" }, owner: { reference: true }, email: { unique: true } },
    uniqueConflict: "all",
  },
];

const someone = fc.constantFrom(...UUIDS);
const changes: fc.Arbitrary<AttributeChanges> = fc.record(
  {
    email: fc.constantFrom("x", "y", REMOVE),
    owner: fc.option(someone, { nil: REMOVE }),
    tags: fc.record({ add: fc.array(someone, { maxLength: 2 }), remove: fc.array(someone, { maxLength: 2 }) }),
    high: fc.nat(3),
  },
  { requiredKeys: [] },
);
const at = fc.nat(1);
const entry = fc.nat(UUIDS.length - 1);
const schema = fc.nat(SCHEMAS.length - 1);
const few = fc.option(fc.integer({ min: 2, max: 4 }), { nil: undefined });

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 12, arbitrary: fc.record({ kind: fc.constant("write" as const), at, entry, changes }) },
  { weight: 6, arbitrary: fc.record({ kind: fc.constant("delete" as const), at, entry }) },
  { weight: 8, arbitrary: fc.record({ kind: fc.constant("pull" as const), at, afterFrames: few }) },
  { weight: 8, arbitrary: fc.record({ kind: fc.constant("follow" as const), changesMax: few }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constantFrom("schema" as const, "restart" as const), schema }) },
  { weight: 5, arbitrary: fc.constant({ kind: "purge" as const }) },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constantFrom(...(["refresh", "back-up", "restore", "photograph", "go-back"] as const)),
    }),
  },
);

const follow: Step = { kind: "follow", changesMax: undefined };

const AWAY_FOR_A_PURGE: Step[] = [
  { kind: "write", at: 0, entry: 0, changes: { email: "x" } },
  follow,
  { kind: "delete", at: 0, entry: 0 },
  { kind: "purge" },
  follow,
];

/** After a purge, a reader that is up to date must receive the entry's new version instead of a reset. */
const PURGED_MARK: Step[] = [
  { kind: "write", at: 0, entry: 0, changes: { email: "x" } },
  { kind: "write", at: 0, entry: 0, changes: { email: REMOVE } },
  { kind: "write", at: 0, entry: 1, changes: {} },
  { kind: "delete", at: 0, entry: 1 },
  follow,
  { kind: "purge" },
  follow,
];

/** After a rollback, new changes make the feed grow past the reader's position again. */
const WRITTEN_AGAIN: Step[] = [
  { kind: "photograph" },
  { kind: "write", at: 0, entry: 0, changes: {} },
  follow,
  { kind: "write", at: 0, entry: 1, changes: {} },
  follow,
  { kind: "go-back" },
  { kind: "write", at: 0, entry: 2, changes: {} },
  { kind: "write", at: 0, entry: 3, changes: {} },
  { kind: "write", at: 0, entry: 2, changes: { email: "x" } },
  { kind: "write", at: 0, entry: 3, changes: { email: "y" } },
  follow,
];

/** The target of a reference arrives after the reference. */
const REFERENCE_ARRIVES: Step[] = [
  { kind: "write", at: 0, entry: 1, changes: { owner: UUIDS[3] as Uuid } },
  { kind: "schema", schema: 2 },
  follow,
  { kind: "write", at: 0, entry: 3, changes: {} },
];

/** Two entries have the same unique value, which neither owns until one entry changes its value. */
const UNIQUE_VALUE_WON_BACK: Step[] = [
  { kind: "write", at: 0, entry: 0, changes: { email: "x" } },
  { kind: "write", at: 0, entry: 1, changes: { email: "x" } },
  { kind: "schema", schema: 3 },
  follow,
  { kind: "write", at: 0, entry: 0, changes: { email: "y" } },
];

const ROUNDS = Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 20);

const EXAMPLES = [AWAY_FOR_A_PURGE, PURGED_MARK, WRITTEN_AGAIN, REFERENCE_ARRIVES, UNIQUE_VALUE_WON_BACK];

test("a copy maintained from the change feed matches the replica, and is reset only if it would miss changes", async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 5, maxLength: 40, size: "max" }), async (steps) => {
      const followed = await Followed.start();
      for (const item of steps) await followed.play(item);
      await followed.follow(undefined);
      await expectSound(followed.nodes);
      await closeAll(followed.nodes);
    }),
    { numRuns: ROUNDS, examples: EXAMPLES.map((steps): [Step[]] => [steps]) },
  );
});

/** The errors that the data model allows in these random scenarios. */
const REFUSALS: ReadonlySet<string> = new Set([
  "entry_deleted",
  "entry_not_found",
  "unique_violation",
  "unknown_merge_kind",
]);

const DAY_MS = 86_400_000;

class Followed {
  readonly #copy = new FollowingCopy();
  #backup: Uint8Array | undefined;
  #photograph: Storage | undefined;
  /** Whether a purge has removed deletions that the reader had not seen, or the database was replaced. */
  #mayBeReset = false;
  #isWhole = false;
  /** Whether the disk was rolled back, which is only detected later. */
  #wentBack = false;

  private constructor(readonly nodes: [TestNode, TestNode]) {}

  static async start(): Promise<Followed> {
    const [node, other] = [await testNode("followed", SCHEMAS[0]), await testNode("other", SCHEMAS[0])];
    await refreshFrom(other, node);
    return new Followed([node, other]);
  }

  async play(item: Step): Promise<void> {
    const [node, other] = this.nodes;
    for (const { clock } of this.nodes) clock.micros += 1_000;
    try {
      await this.#act(item, node, other);
    } catch (error) {
      if (!(error instanceof ReplicaError && REFUSALS.has(error.code))) throw error;
    }
  }

  async follow(changesMax: number | undefined): Promise<void> {
    const [node] = this.nodes;
    const before = this.#copy.resets;
    this.#isWhole = await this.#copy.follow(node, changesMax);
    if (this.#isWhole) await this.#copy.expectWhole(node);
    if (this.#copy.resets > before) expect(this.#mayBeReset || this.#wentBack).toBe(true);
    if (this.#isWhole) this.#mayBeReset = false;
  }

  async #act(item: Step, node: TestNode, other: TestNode): Promise<unknown> {
    if (item.kind === "follow") return this.follow(item.changesMax);
    if (item.kind === "purge") return this.#purge();
    this.#isWhole = false;
    switch (item.kind) {
      case "write":
        return write(this.nodes[item.at] as TestNode, UUIDS[item.entry] as Uuid, item.changes);
      case "delete":
        return (this.nodes[item.at] as TestNode).replica.delete(UUIDS[item.entry] as Uuid);
      case "pull": {
        const cut = item.afterFrames === undefined ? {} : { afterFrames: item.afterFrames };
        return item.at === 0 ? pullOnce(node, other, cut) : pullOnce(other, node, cut);
      }
      case "schema":
        // The policy for unique values cannot be changed at run time.
        return node.replica.setSchema(SCHEMAS[item.schema]?.attributes ?? {});
      case "restart":
        return restart(node, SCHEMAS[item.schema]);
      case "refresh":
        this.#mayBeReset = true;
        return refreshFrom(node, other, { discardLocalChanges: true });
      case "back-up":
        this.#backup = await backupOf(node);
        return undefined;
      case "restore":
        if (this.#backup === undefined) return undefined;
        this.#mayBeReset = true;
        return node.replica.restore({ backup: inPieces(this.#backup), discardLocalChanges: true });
      case "photograph":
        this.#photograph = await photographDisk(node);
        return undefined;
      case "go-back":
        if (this.#photograph === undefined) return undefined;
        this.#wentBack = true;
        this.nodes[0] = await goBack(node, this.#photograph);
        return undefined;
    }
  }

  /** Advances the clocks far enough to purge every deletion, and purges. */
  async #purge(): Promise<void> {
    this.#mayBeReset ||= !this.#isWhole;
    for (const { clock } of this.nodes) clock.advance(8 * DAY_MS);
    for (const { replica } of this.nodes) await replica.purge();
    // The next purge also removes the commit that the reader's position refers to.
    this.#isWhole = false;
  }
}

const write = ({ replica }: TestNode, uuid: Uuid, changes: AttributeChanges): Promise<unknown> =>
  replica.transact(async (transaction) => {
    if ((await transaction.lookup(uuid)).kind === "absent") await transaction.create({}, { uuid });
    const known = replica.schema.high ? changes : { ...changes, high: REMOVE };
    await transaction.modify(uuid, known);
  });
