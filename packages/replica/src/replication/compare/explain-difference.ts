import {
  differingRows,
  type EntryState,
  purgeableSince,
  type Ruv,
  ruvSummary,
  sameBytes,
  seenIn,
  type Uuid,
} from "@concordat/crdt";
import type { DigestEntry } from "@concordat/protocol";
import type { Difference, Explanation } from "../../api/comparison.js";

/** An entry on one side of a comparison, with that side's version vector from the same snapshot. */
export interface SeenEntry {
  readonly entry: DigestEntry | undefined;
  readonly ruv: Ruv;
}

export interface EntryHere extends SeenEntry {
  readonly state: EntryState | undefined;
}

/**
 * Describes how an entry differs between two replicas, or returns `undefined` if it has converged. See section 13.6 of
 * the protocol.
 */
export const explainDifference = (uuid: Uuid, here: EntryHere, there: SeenEntry): Difference | undefined => {
  if (here.entry === undefined && there.entry === undefined) return undefined;
  if (sameDigest(here.entry?.digest, there.entry?.digest)) return undefined;
  const where = there.entry === undefined ? "only-here" : here.entry === undefined ? "only-there" : "different";
  const attributes = where === "different" ? differingAttributes(here.entry, there.entry) : undefined;
  return { uuid, where, attributes, explained: explanationOf(here, there) };
};

const explanationOf = (here: EntryHere, there: SeenEntry): Explanation | undefined => {
  if (isBeyond(there.entry, here.ruv)) return "not-pulled-here";
  if (isBeyond(here.entry, there.ruv)) return "not-pulled-there";
  return isPurged(here, there) ? "purged" : undefined;
};

/** Whether the entry contains a change that `ruv` does not cover. */
export const isBeyond = (entry: DigestEntry | undefined, ruv: Ruv): boolean => {
  const seen = seenIn(ruv);
  return entry?.newest.some(({ server, ts }) => ts > seen(server)) ?? false;
};

const isPurged = (here: EntryHere, there: SeenEntry): boolean => {
  if (there.entry === undefined) return isPurgedTombstone(here.entry, there.ruv);
  if (here.entry === undefined) return isPurgedTombstone(there.entry, here.ruv);
  const horizon = ruvSummary(there.ruv).newestPurged;
  if (here.state && (purgeableSince(here.state) ?? Number.POSITIVE_INFINITY) <= horizon) return true;
  // This side may have purged a removed attribute that the partner still stores.
  return purgedHere(here, there);
};

const purgedHere = (here: EntryHere, there: SeenEntry): boolean => {
  const ours = new Set(here.entry?.attributes?.map(({ name }) => name));
  const differing = differingAttributes(here.entry, there.entry) ?? [];
  const isBehind = [...differingRows(here.ruv, there.ruv)].some(
    ([server, { purged }]) => purged > (there.ruv.get(server)?.purged ?? 0),
  );
  return isBehind && differing.length > 0 && differing.every((name) => !ours.has(name));
};

const isPurgedTombstone = (entry: DigestEntry | undefined, ruv: Ruv): boolean =>
  entry?.kind === "tombstone" && entry.newest.some(({ server, ts }) => ts <= (ruv.get(server)?.purged ?? 0));

const differingAttributes = (
  here: DigestEntry | undefined,
  there: DigestEntry | undefined,
): readonly string[] | undefined => {
  if (here?.attributes === undefined || there?.attributes === undefined) return undefined;
  const ours = new Map(here.attributes.map(({ name, digest }) => [name, digest] as const));
  const theirs = new Map(there.attributes.map(({ name, digest }) => [name, digest] as const));
  const names = [...new Set([...ours.keys(), ...theirs.keys()])];
  return names.filter((name) => !sameDigest(ours.get(name), theirs.get(name))).sort();
};

export const sameDigest = (a: Uint8Array | undefined, b: Uint8Array | undefined): boolean =>
  a !== undefined && b !== undefined && sameBytes(a, b);
