import clientVectors from "@concordat/protocol/vectors/compact-counters.json" with { type: "json" };
import mergeVectors from "@concordat/protocol/vectors/merges.json" with { type: "json" };
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import { derivedUuid } from "../derived-uuid.js";
import { type DescribedRecord, describeRecord } from "../described-record.js";
import { decoded, type Item } from "../message-pack.js";
import { registerRecord } from "../own-record.js";
import { findDifference } from "../record-difference.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import type { Trial } from "../trial.js";
import { must, violation } from "../violation.js";

const merging = requirementsOf("both", "8. Merging");

/** Each of these requirements sends the peer two states, one after the other, and checks the merged result. */
export const mergeRequirements: readonly Requirement[] = [
  merges("merge.parts", "keeps the existing attributes that a partial entry omits", ["same", "part"]),
  merges("merge.register", "keeps all concurrent versions of a register, newest first", ["register"]),
  merges("merge.set", "keeps the most recent change to each set element", ["set"]),
  merges("merge.map", "merges the keys of a map as registers", ["map"]),
  merges("merge.counter", "keeps the most recent counter total from each server", ["counter"]),
  merging("merge.clients", "keeps the counter total with the highest step from each client", (trial) =>
    mergesAll(trial, clientVectors.merges, "compact-counters.json"),
  ),
  merges("merge.kinds", "keeps the states of different merge types for the same attribute", ["kinds"]),
  merges("merge.users-kinds", "stores and supplies the states of unknown merge types unchanged", ["named"]),
  merges("merge.deletion", "lets a tombstone win, and keeps the changes that the deletion had not seen", ["deleted"]),
  merges("merge.restores", "lets a restore undo the deletions that it has seen, and no others", ["restored"]),
  merges(
    "merge.creations",
    "assigns a duplicate UUID to the entry created first, and keeps the other entry under a derived UUID",
    ["two"],
  ),
  merging(
    "merge.creation-held",
    "merges changes that arrive under a derived UUID into the same entry stored under its original UUID",
    async (trial) => {
      const { runner, consumer } = trial;
      const server = runner.uuid();
      const uuid = runner.madeUuid();
      const ts = runner.nextMicros();
      const derived = derivedUuid(uuid, `${server}@${ts}`);
      runner.made.add(derived);
      // Send the entry, and then send it again as the loser of a UUID conflict. The peer never receives the earlier
      // entry that kept the original UUID.
      await consumer.pulls({ servers: [server], records: [registerRecord(uuid, ts, "first", "one")] });
      const later = registerRecord(derived, ts, "second", "two", uuid);
      await consumer.pulls({ servers: [server], records: [later] });
      const { records } = await trial.refreshedAgain();
      must(!records.has(derived), "the peer stores the same entry under both its original UUID and its derived UUID");
      const held = JSON.stringify(records.get(uuid));
      must(
        ["first", "second"].every((name) => held?.includes(name)),
        "the peer did not merge the two parts of the same entry",
      );
    },
  ),
];

function merges(id: string, sentence: string, prefixes: readonly string[]): Requirement {
  const vectors = mergeVectors.vectors.filter(
    ({ name, error }) =>
      error === undefined && prefixes.some((prefix) => name === prefix || name.startsWith(`${prefix}-`)),
  );
  return merging(id, sentence, (trial) => mergesAll(trial, vectors, "merges.json"));
}

interface MergeVector {
  readonly name: string;
  readonly meaning: string;
  readonly left: string;
  readonly right: string;
  readonly joined?: readonly string[];
}

/** Tests each merge vector in both orders, using a separate entry for each case. */
const mergesAll = async (trial: Trial, vectors: readonly MergeVector[], file: string): Promise<void> => {
  const { runner, consumer } = trial;
  const [lowest = "", middle = "", highest = ""] = [runner.uuid(), runner.uuid(), runner.uuid()].sort();
  // The server table in the test vectors lists its UUIDs in this order.
  const servers = [middle, lowest, highest];
  const shiftMicros = runner.nextMicros() - SPAN_MICROS - VECTOR_MICROS;
  const cases = vectors.flatMap((vector) =>
    [false, true].map((isReversed) => {
      const uuid = runner.madeUuid();
      const own = (hex: string): Item => moved(decoded(hexToBytes(hex)), uuid, shiftMicros);
      const states = [own(vector.left), own(vector.right)];
      const expected = (vector.joined ?? []).map((hex) => describedOf(own(hex), servers));
      return { vector, isReversed, states: isReversed ? states.reverse() : states, expected };
    }),
  );
  for (const { expected } of cases) for (const { uuid } of expected) runner.made.add(uuid);
  for (const state of [0, 1]) {
    // These servers are omitted from the version vector. That is allowed, because a supplier may send changes that its
    // vector does not cover.
    await consumer.pulls({ servers, records: cases.map(({ states }) => states[state] as Item) });
  }
  const { records } = await trial.refreshedAgain();
  for (const { vector, isReversed, expected } of cases) {
    for (const record of expected) {
      const difference = findDifference(records.get(record.uuid), record);
      const order = isReversed ? "right before left" : "left before right";
      if (difference) violation(`${vector.name} in ${file} (${vector.meaning}), ${order}: ${difference}`);
    }
  }
};

/** The timestamps in the test vectors start at `VECTOR_MICROS` and lie within `SPAN_MICROS` of it. */
const VECTOR_MICROS = 1_753_000_000_000_000;
const SPAN_MICROS = 100;

/** Copies a record from the test vectors, replacing its UUID and shifting its timestamps. */
const moved = (item: Item, uuid: string, shiftMicros: number): Item => {
  if (typeof item === "number") return item >= VECTOR_MICROS ? item + shiftMicros : item;
  if (item instanceof Uint8Array) return bytesToHex(item) === ENTRY_UUID ? hexToBytes(uuid) : item;
  if (item instanceof Map) return new Map([...item].map(([key, value]) => [key, moved(value, uuid, shiftMicros)]));
  return Array.isArray(item) ? item.map((one) => moved(one, uuid, shiftMicros)) : item;
};

const describedOf = (record: Item, servers: readonly string[]): DescribedRecord => {
  const described = describeRecord(record, servers);
  const { conflictOf, created } = described;
  return conflictOf === null ? described : { ...described, uuid: derivedUuid(conflictOf, created) };
};

const ENTRY_UUID = "0190c1a23b4c7d5e8f60718293a4b5c6";
