/*
 * In these random histories, nodes write, delete, pull, disconnect and purge within milliseconds, so they often fall
 * behind. No node may purge early, return an entry whose deletion it has seen, or lose a write that its version vector
 * covers. See packages/replica/src/purge/README.md.
 */

import type { ChangeId, Ruv, Uuid } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type AttributeChange, type Lookup, REMOVE, type Replica, ReplicaError, type Schema } from "../index.js";
import { wordsIn, words as wordsKind } from "../testing/custom-merge-types.js";
import {
  closeAll,
  expectConverged,
  heal,
  pullOnce,
  refreshFrom,
  SCHEMA,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

/** One step in a random history in which deletions are purged within milliseconds. */
type Step =
  | { readonly kind: "write"; readonly at: number; readonly entry: number; readonly change: number }
  | { readonly kind: "delete"; readonly at: number; readonly entry: number }
  | { readonly kind: "pull"; readonly at: number; readonly from: number; readonly afterFrames: number | undefined }
  | { readonly kind: "purge"; readonly at: number }
  | { readonly kind: "pass"; readonly ms: number };

const NODES = 3;
const ENTRIES = 3;
const MAX_AGE_MS = 20;
const node = fc.nat(NODES - 1);
const entry = fc.nat(ENTRIES - 1);

type Change = (value: number) => Readonly<Record<string, AttributeChange>>;

const CHANGES: readonly Change[] = [
  (value) => ({ title: value }),
  () => ({ title: REMOVE }),
  (value) => ({ tags: { add: [value % 3] } }),
  (value) => ({ tags: { remove: [value % 3] } }),
  (value) => ({ settings: { set: { k: value } } }),
  () => ({ settings: { remove: ["k"] } }),
];

const USERS_CHANGES: readonly Change[] = [(value) => ({ words: `w${value}` }), () => ({ words: REMOVE })];

/** The schema with the custom merge type, which the last node does not have. */
const KNOWN: Schema = { ...SCHEMA, words: { merge: wordsKind } };
const SCHEMAS = [KNOWN, KNOWN, SCHEMA];

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant("write" as const),
      at: node,
      entry,
      change: fc.nat(),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("delete" as const), at: node, entry }) },
  {
    weight: 7,
    arbitrary: fc.record({
      kind: fc.constant("pull" as const),
      at: node,
      from: node,
      // A consumer applies the first chunk only once it has received the second.
      afterFrames: fc.option(fc.integer({ min: 4, max: 5 }), { nil: undefined, freq: 2 }),
    }),
  },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant("purge" as const), at: node }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant("pass" as const), ms: fc.integer({ min: 1, max: 25 }) }) },
);

/**
 * A deletion that the test has made. It identifies the entry by a serial number, because a UUID may be reused after a
 * purge.
 */
interface Deletion {
  readonly born: number;
  readonly changeId: ChangeId;
}

interface TitleWrite {
  readonly uuid: Uuid;
  readonly born: number;
  /** The written value, or `undefined` for a removal. */
  readonly value: number | undefined;
  /** The titles that the writer had seen, either as the visible value or in a conflict. */
  readonly replaced: ReadonlySet<unknown>;
  readonly changeId: ChangeId;
}

interface WordWrite {
  readonly born: number;
  readonly word: string;
  readonly changeId: ChangeId;
}

interface History {
  readonly changes: readonly Change[];
  readonly nodes: readonly TestNode[];
  readonly uuids: readonly Uuid[];
  readonly deletions: Deletion[];
  readonly titles: TitleWrite[];
  readonly words: WordWrite[];
  /** The words that a writer had seen when it removed the attribute. */
  readonly removedWords: Set<string>;
}

/**
 * A UUID is created twice. The deletion of the later entry arrives in an interrupted pull, and no version vector ever
 * covers that deletion.
 */
const LOST_UUID_AND_CUT: Step[] = [
  { kind: "write", at: 1, entry: 1, change: 0 },
  { kind: "write", at: 0, entry: 1, change: 0 },
  { kind: "write", at: 0, entry: 2, change: 0 },
  { kind: "write", at: 2, entry: 2, change: 0 },
  { kind: "pull", at: 1, from: 0, afterFrames: undefined },
  { kind: "delete", at: 1, entry: 2 },
  { kind: "pull", at: 2, from: 1, afterFrames: 4 },
  { kind: "delete", at: 0, entry: 1 },
  { kind: "pass", ms: 4 },
  { kind: "purge", at: 0 },
  { kind: "purge", at: 0 },
  { kind: "pull", at: 2, from: 0, afterFrames: undefined },
  { kind: "write", at: 0, entry: 0, change: 0 },
  { kind: "pass", ms: 17 },
  { kind: "purge", at: 0 },
];

/**
 * An entry is deleted twice. An interrupted pull delivers one deletion to a node that has already purged the other
 * deletion.
 */
const PURGED_AND_DELETED_AGAIN: Step[] = [
  { kind: "write", at: 0, entry: 0, change: 0 },
  { kind: "write", at: 2, entry: 2, change: 0 },
  { kind: "pull", at: 0, from: 2, afterFrames: undefined },
  { kind: "delete", at: 0, entry: 2 },
  { kind: "delete", at: 2, entry: 2 },
  { kind: "write", at: 2, entry: 0, change: 0 },
  { kind: "pull", at: 2, from: 0, afterFrames: undefined },
  { kind: "write", at: 2, entry: 0, change: 0 },
  { kind: "pull", at: 1, from: 0, afterFrames: undefined },
  { kind: "pull", at: 0, from: 2, afterFrames: 4 },
  { kind: "delete", at: 1, entry: 0 },
  { kind: "pull", at: 0, from: 1, afterFrames: undefined },
  { kind: "write", at: 0, entry: 0, change: 0 },
  { kind: "pass", ms: 1 },
  { kind: "pass", ms: 20 },
  { kind: "purge", at: 0 },
  { kind: "purge", at: 1 },
  { kind: "purge", at: 0 },
  { kind: "pull", at: 0, from: 0, afterFrames: undefined },
  { kind: "write", at: 0, entry: 0, change: 0 },
  { kind: "pull", at: 0, from: 0, afterFrames: undefined },
];

/** A node that has never seen the deletion pulls from a node that has purged it. */
const PURGED_BEFORE_IT_WAS_SEEN: Step[] = [
  { kind: "write", at: 1, entry: 2, change: 0 },
  { kind: "delete", at: 1, entry: 2 },
  { kind: "pass", ms: 21 },
  { kind: "pull", at: 0, from: 1, afterFrames: undefined },
  { kind: "purge", at: 1 },
  { kind: "write", at: 2, entry: 2, change: 0 },
  { kind: "pass", ms: 14 },
  { kind: "pull", at: 2, from: 1, afterFrames: 5 },
  { kind: "write", at: 1, entry: 2, change: 0 },
];

/** A deletion is purged before the node that created the entry has seen it. */
const PURGED_BEFORE_ITS_CREATOR_SAW_IT: Step[] = [
  { kind: "write", at: 0, entry: 1, change: 0 },
  { kind: "pull", at: 1, from: 0, afterFrames: undefined },
  { kind: "delete", at: 1, entry: 1 },
  { kind: "pass", ms: 21 },
  { kind: "purge", at: 1 },
  { kind: "write", at: 0, entry: 0, change: 0 },
];

test("a purge revives no deleted entry and loses no write, and lagging nodes converge by pulling", async () => {
  await holdsWhateverIsPurged(CHANGES, 40);
});

test("a purge does not resurrect values of a custom merge type that only some nodes implement", async () => {
  await holdsWhateverIsPurged(USERS_CHANGES, 20);
});

/** @param runs the number of random histories. Rare bugs only show up after many runs. */
const holdsWhateverIsPurged = (changes: readonly Change[], runs: number): Promise<void> =>
  fc.assert(
    fc.property(fc.array(step, { minLength: 10, maxLength: 60, size: "max" }), async (steps) => {
      const history = await beginHistory(changes);
      const { nodes } = history;
      for (const [index, item] of steps.entries()) {
        const before = nodes.map(({ replica }) => ({ server: replica.serverUuid, ruv: replica.ruv() }));
        await play(history, item, index);
        nodes.forEach(({ replica }, at) => {
          if (before[at]?.server === replica.serverUuid) expectRisen(before[at]?.ruv, replica.ruv());
          expectOfAge(replica.ruv(), nodes);
        });
        await expectNoZombies(history);
      }
      for (let round = 0; round < 3; round += 1) await heal(nodes);
      await expectNothingLost(history);
      await expectWords(history);
      await purgeAll(nodes);
      await expectNoZombies(history);
      await expectConverged(nodes);
      await closeAll(nodes);
    }),
    {
      numRuns: Number(process.env.CONCORDAT_PROPERTY_RUNS ?? runs),
      examples: [
        [LOST_UUID_AND_CUT],
        [PURGED_AND_DELETED_AGAIN],
        [PURGED_BEFORE_IT_WAS_SEEN],
        [PURGED_BEFORE_ITS_CREATOR_SAW_IT],
      ],
    },
  );

const beginHistory = async (changes: readonly Change[]): Promise<History> => {
  const nodes: TestNode[] = [];
  for (const [index, attributes] of SCHEMAS.entries()) {
    const each = await testNode(`n${index}`, {
      changelogMaxAgeMs: MAX_AGE_MS,
      clockSkewMaxMs: 60_000,
      attributes,
    });
    const [first] = nodes;
    if (first) await refreshFrom(each, first);
    nodes.push(each);
  }
  const uuids = Array.from({ length: ENTRIES }, (_, index) => `00000000-0000-4000-8000-00000000000${index}` as Uuid);
  return { changes, nodes, uuids, deletions: [], titles: [], words: [], removedWords: new Set() };
};

const play = async (history: History, item: Step, value: number): Promise<void> => {
  const { nodes } = history;
  switch (item.kind) {
    case "pass":
      for (const { clock } of nodes) clock.advance(item.ms);
      return;
    case "purge":
      await nodes[item.at]?.replica.purge();
      return;
    case "pull":
      if (item.at === item.from) return;
      await pullOnce(
        nodes[item.at] as TestNode,
        nodes[item.from] as TestNode,
        item.afterFrames === undefined ? {} : { afterFrames: item.afterFrames },
      );
      return;
    default:
      await write(history, item, value);
  }
};

const write = async (
  { changes: all, nodes, uuids, deletions, titles, words, removedWords }: History,
  item: Extract<Step, { kind: "write" | "delete" }>,
  value: number,
): Promise<void> => {
  const { replica } = nodes[item.at] as TestNode;
  const uuid = uuids[item.entry] as Uuid;
  const found = await replica.lookup(uuid);
  if (found.kind === "tombstone" || (found.kind === "absent" && item.kind === "delete")) return;
  // Each UUID is created by only one node, because entries with several creations have their own tests.
  if (found.kind === "absent" && item.entry % NODES !== item.at) return;
  const born = found.kind === "live" ? Number(found.entry.attributes.born) : value;
  const changes = item.kind === "write" ? all[item.change % all.length]?.(value) : undefined;
  // A node that does not support the custom merge type would create the attribute with a different merge type.
  if (typeof changes?.words === "string" && replica.schema !== KNOWN) return;
  const replaced = await titlesInFront(replica, found);
  const { changeId } = await replica
    .transact(async (transaction) => {
      if (found.kind === "absent") await transaction.create({ born }, { uuid });
      else if (changes === undefined) await transaction.delete(uuid);
      if (changes) await transaction.modify(uuid, changes);
    })
    .catch(onlyInvalid);
  if (changeId === undefined) return;
  if (changes === undefined) deletions.push({ born, changeId });
  else if ("title" in changes)
    titles.push({
      uuid,
      born,
      value: changes.title === REMOVE ? undefined : (changes.title as number),
      replaced,
      changeId,
    });
  else if (typeof changes.words === "string") words.push({ born, word: changes.words, changeId });
  else if ("words" in changes && found.kind === "live") for (const word of wordsIn(found.entry)) removedWords.add(word);
};

const titlesInFront = async (replica: Replica, found: Lookup): Promise<Set<unknown>> => {
  if (found.kind !== "live") return new Set();
  const { uuid, attributes } = found.entry;
  const { conflicts } = await replica.conflicts({ limit: 1_000 });
  const listed = conflicts.filter((conflict) => conflict.uuid === uuid && conflict.attribute === "title");
  return new Set([attributes.title, ...listed.flatMap(({ losers }) => losers.map(({ value }) => value))]);
};

/** Ignores the error from removing a value that does not exist. Such a removal changes nothing. */
const onlyInvalid = (error: unknown): { changeId: undefined } => {
  if (error instanceof ReplicaError && error.code === "invalid_change") return { changeId: undefined };
  throw error;
};

const expectRisen = (before: Ruv | undefined, after: Ruv): void => {
  for (const [server, { seen, purged }] of before ?? []) {
    expect(after.get(server)?.seen).toBeGreaterThanOrEqual(seen);
    expect(after.get(server)?.purged).toBeGreaterThanOrEqual(purged);
  }
  for (const { seen, purged } of after.values())
    expect(purged, "purged what it does not claim").toBeLessThanOrEqual(seen);
};

/** Expects that nothing was purged before its retention period had ended. The clocks agree in this test. */
const expectOfAge = (ruv: Ruv, nodes: readonly TestNode[]): void => {
  const { clock } = nodes[0] as TestNode;
  for (const { purged } of ruv.values())
    expect(purged, "purged too early").toBeLessThanOrEqual(clock.micros - MAX_AGE_MS * 1_000);
};

const hasSeen = ({ replica }: TestNode, { ts, server }: ChangeId): boolean =>
  (replica.ruv().get(server)?.seen ?? 0) >= ts;

/** Expects that no node returns an entry whose deletion it has seen. */
const expectNoZombies = async ({ nodes, deletions }: History): Promise<void> => {
  for (const each of nodes) {
    for await (const { uuid, attributes } of each.replica.entries()) {
      // An entry without this attribute would be a remnant of a deleted entry.
      expect(attributes.born, `${each.name} shows a part of ${uuid}`).toBeDefined();
      const dead = deletions.find(({ born, changeId }) => born === attributes.born && hasSeen(each, changeId));
      expect(dead, `${each.name} shows what was deleted`).toBeUndefined();
    }
  }
};

/**
 * Expects every title that a node's version vector covers to be visible, listed in a conflict, replaced by a write that
 * had seen it, or deleted with its entry.
 */
const expectNothingLost = async ({ nodes, titles, deletions }: History): Promise<void> => {
  for (const each of nodes) {
    const listed = JSON.stringify(await each.replica.conflicts({ limit: 1_000 }));
    const claimed = titles.filter(({ changeId }) => hasSeen(each, changeId));
    for (const title of claimed) {
      const { born, uuid, value } = title;
      if (value === undefined) continue;
      const deleted = deletions.filter((deletion) => deletion.born === born);
      if (deleted.some(({ changeId }) => hasSeen(each, changeId))) continue;
      // A refresh also copies changes from an interrupted pull, which the supplier's version vector does not cover.
      if (deleted.length > 0 && (await each.replica.lookup(uuid)).kind === "tombstone") continue;
      const entry = await entryBorn(each, born);
      expect(entry, `${each.name} claims title ${value} of creation ${born} and has no such entry`).toBeDefined();
      // A later write is considered to have replaced the title if the node's version vector covers that write, if its
      // value is visible, or if it was itself replaced.
      const isReplaced = (title: TitleWrite): boolean =>
        titles.some(
          (later) =>
            later.born === born &&
            later.changeId.ts > title.changeId.ts &&
            later.replaced.has(title.value) &&
            (hasSeen(each, later.changeId) || entry?.attributes.title === later.value || isReplaced(later)),
        );
      const isThere = entry?.attributes.title === value || listed.includes(`"value":${value}`);
      expect(isThere || isReplaced(title), `${each.name} has lost title ${value} of creation ${born}`).toBe(true);
    }
  }
};

/**
 * Expects every word that a node's version vector covers to be present, unless it was removed or its entry was deleted.
 */
const expectWords = async ({ nodes, words, removedWords, deletions }: History): Promise<void> => {
  for (const each of nodes) {
    for (const { born, word, changeId } of words) {
      const isGone = removedWords.has(word) || deletions.some((deletion) => deletion.born === born);
      if (isGone || !hasSeen(each, changeId)) continue;
      expect(wordsIn(await entryBorn(each, born)), `${each.name} has lost word ${word}`).toContain(word);
    }
  }
};

const entryBorn = async ({ replica }: TestNode, born: number) => {
  for await (const entry of replica.entries()) if (entry.attributes.born === born) return entry;
  return undefined;
};

const purgeAll = async (nodes: readonly TestNode[]): Promise<void> => {
  for (const { clock } of nodes) clock.advance(MAX_AGE_MS + 60_000);
  for (const { replica } of nodes) await replica.purge();
};
