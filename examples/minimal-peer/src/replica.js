import { createHash, randomBytes } from "node:crypto";
import { changesIn, compareChanges, isRemoval, mergeInto, purged, RESTORED } from "./merge.js";
import { array, binary, bytesOf, hexOf, integer, uuid } from "./message-pack.js";
import { applyOperation } from "./write.js";
import { isWrong } from "./wrong.js";

/* An in-memory replica. After a restart, it gets a new server UUID and fetches its data with a refresh. */

const MASK = 2n ** 64n - 1n;

const mix = (input) => {
  let z = (input + 0x9e3779b97f4a7c15n) & MASK;
  z = ((z ^ (z >> 30n)) * 0xbf58476d1ce4e5b9n) & MASK;
  z = ((z ^ (z >> 27n)) * 0x94d049bb133111ebn) & MASK;
  return z ^ (z >> 31n);
};

export const randomUuid = () => {
  const bytes = randomBytes(16);
  bytes[6] = (bytes[6] & 0x0f) | 0x40;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  return hexOf(bytes);
};

export const clockMicros = () => Date.now() * 1_000;

const NO_ROW = { seen: 0, purged: 0, at: 0, hash: "0000000000000000" };

/** Encodes a version vector row as `[server, seen, purged, [lineageAt, lineageHash]]`. */
export const rowBytes = ([server, { seen, purged: gone, at, hash }]) =>
  array(uuid(server), integer(seen), integer(gone), array(integer(at), binary(bytesOf(hash))));

export const saidRows = (rows) => [...rows].filter(([, { seen, purged: gone }]) => seen > 0 || gone > 0);

export const vectorDigest = (rows) => {
  const ascending = saidRows(rows).sort(([left], [right]) => (left < right ? -1 : 1));
  return createHash("sha256")
    .update(array(...ascending.map(rowBytes)))
    .digest("hex");
};

export class Replica {
  domain = randomUuid();
  server = randomUuid();
  /** The version vector, with one row per server. */
  rows = new Map();
  /** The entries by UUID. `feed` holds the sequence number of each entry's last change. */
  entries = new Map();
  feed = new Map();
  head = 0;
  /** The ID of each commit, by the feed sequence number at which the commit ended. */
  commits = new Map([[0, hexOf(randomBytes(8))]]);
  /** The last cursor from each supplier, exactly as it was received. */
  cursors = new Map();
  /** Whether this replica is new, or has missed deletions that its supplier has purged. */
  needsRefresh = true;
  clock = clockMicros;
  #newest = 0;
  #waiting = new Set();

  row(server) {
    return this.rows.get(server) ?? NO_ROW;
  }

  /** Resets this replica to an empty member of `domain`. */
  clear(domain) {
    Object.assign(this, {
      domain,
      server: randomUuid(),
      rows: new Map(),
      entries: new Map(),
      feed: new Map(),
      cursors: new Map(),
    });
  }

  /** Commits entries atomically with any changes that the `also` callback makes. */
  commit(changed, also = () => {}) {
    const name = hexOf(randomBytes(8));
    for (const entry of changed) {
      this.head += 1;
      this.entries.set(entry.uuid, entry);
      if (!isWrong("stale-feed-position") || !this.feed.has(entry.uuid)) this.feed.set(entry.uuid, this.head);
      for (const { ts } of changesIn(entry)) this.#newest = Math.max(this.#newest, ts);
    }
    if (changed.length > 0) this.commits.set(this.head, name);
    also(name);
    for (const wake of this.#waiting) wake();
    this.#waiting.clear();
  }

  /** Resolves after the next commit, or when `signal` is aborted. */
  nextCommit(signal) {
    return new Promise((resolve) => {
      this.#waiting.add(resolve);
      signal.addEventListener("abort", resolve);
    });
  }

  /** Runs a local transaction. `change` receives the new change ID and returns the changed entries. */
  write(change) {
    const own = { server: this.server, ts: Math.max(this.clock(), this.#newest + 1) };
    this.#newest = own.ts;
    this.commit(change(own), (name) => {
      const { at, hash, ...row } = this.row(this.server);
      const next = mix(BigInt(`0x${hash}`) ^ mix(BigInt(own.ts) ^ mix(BigInt(`0x${name}`))));
      this.rows.set(this.server, { ...row, seen: own.ts, at: own.ts, hash: next.toString(16).padStart(16, "0") });
    });
  }

  /** Creates or updates an entry, writing every attribute as a register. */
  put(attributes, id = randomUuid()) {
    this.write((own) => {
      const before = this.entries.get(id) ?? { uuid: id, created: own, attributes: new Map() };
      if (before.deletion) throw new Error(`Entry ${id} has been deleted.`);
      const operations = Object.entries(attributes).map(([attribute, value]) => ({
        type: "register",
        attribute,
        value,
      }));
      return [operations.reduce((entry, operation) => applyOperation(entry, operation, own), before)];
    });
    return id;
  }

  modify(id, operation) {
    const entry = this.entries.get(id);
    if (entry === undefined) throw new Error(`Entry ${id} does not exist.`);
    this.write((own) => [applyOperation(entry, operation, own)]);
  }

  /** Commits an empty change if an entry after feed position `after` has changes that the vector does not cover. */
  announceUncovered(after) {
    if (this.unseen(after, this.rows).length > 0) this.write(() => []);
  }

  /**
   * Merges received entries and stores the cursor. Once the stream is complete, `claimed` holds the supplier's version
   * vector.
   */
  apply(incoming, supplier, cursor, claimed = new Map()) {
    const changed = new Map();
    const get = (id) => changed.get(id) ?? this.entries.get(id);
    for (const entry of incoming) mergeInto(get, (merged) => changed.set(merged.uuid, merged), entry);
    const isNew = (entry) => !isSame(entry, this.entries.get(entry.uuid));
    this.commit([...changed.values()].filter(isNew), () => {
      this.cursors.set(supplier, cursor);
      for (const [server, { seen, at, hash }] of claimed) {
        const own = this.row(server);
        if (seen > own.seen || isWrong("vector-backwards")) this.rows.set(server, { ...own, seen, at, hash });
        else if (isWrong("older-lineage")) this.rows.set(server, { ...own, at, hash });
      }
    });
  }

  /** Purges the tombstones that a supplier has purged, up to the changes that this replica has seen. */
  purgeAs(rows) {
    const through = new Map();
    for (const [server, theirs] of rows) {
      const own = this.row(server);
      const least = Math.min(theirs.purged, own.seen);
      if (least > own.purged) through.set(server, least);
    }
    if (through.size === 0 || isWrong("never-purges")) return;
    const isDue = ({ server, ts }) => ts <= (through.get(server) ?? this.row(server).purged);
    for (const entry of this.entries.values()) {
      const rest = purged(entry, isDue);
      if (rest) this.entries.set(entry.uuid, rest);
      else for (const all of [this.entries, this.feed]) all.delete(entry.uuid);
    }
    for (const [server, ts] of through) this.rows.set(server, { ...this.row(server), purged: ts });
  }

  /** Returns the entries after feed position `after` that have changes not covered by the version vector `seen`. */
  unseen(after, seen) {
    const isUnseen = ({ server, ts }) => ts > (seen.get(server)?.seen ?? 0);
    const lacks = (entry) => {
      const changes = [...changesIn(entry)].filter((change) => !isOverlooked(entry, change));
      return (isWrong("newest-only") ? changes.sort(compareChanges).slice(-1) : changes).some(isUnseen);
    };
    const behind = [...this.entries.values()].filter(({ uuid: id }) => this.feed.get(id) > after);
    const entries = behind.sort((left, right) => this.feed.get(left.uuid) - this.feed.get(right.uuid)).filter(lacks);
    if (!isWrong("partial-restores")) return entries;
    return entries.map((entry) => (isUnseen(entry.created) ? entry : onlyRestores(entry)));
  }
}

/** Returns the part of a restored entry that a simulated bug supplies. */
const onlyRestores = ({ attributes, ...entry }) => ({
  ...entry,
  attributes:
    attributes.has(RESTORED) && !entry.deletion ? new Map([[RESTORED, attributes.get(RESTORED)]]) : attributes,
});

/** Returns whether a simulated bug makes the supplier overlook a change. */
const isOverlooked = (entry, change) => {
  if ("client" in change) return isWrong("omits-clients");
  if (entry.deletion?.includes(change)) return isWrong("omits-deletions");
  return isRemoval(change) ? isWrong("omits-removals") : "increments" in change && isWrong("omits-counters");
};

/** Returns whether two entry states are equal, which means that a merge changed nothing. */
const isSame = (left, right) => right !== undefined && JSON.stringify(plain(left)) === JSON.stringify(plain(right));

const plain = (value) => {
  if (value instanceof Map) return [...value].sort(([left], [right]) => (left < right ? -1 : 1)).map(plain);
  if (Array.isArray(value)) return value.map(plain);
  return typeof value === "object" ? Object.entries(value).map(plain) : value;
};
