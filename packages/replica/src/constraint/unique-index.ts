import {
  compareChangeIds,
  type EntryState,
  type ServerUuid,
  settleUnique,
  type UniqueClaim,
  type UniquePolicy,
  UUID_BYTES,
  type Uuid,
  uuidFromBytes,
  uuidToBytes,
} from "@concordat/crdt";
import { decodeValue, encodeValue, joinedBytes } from "@concordat/protocol";
import type { Operation } from "@concordat/storage";
import type { CreateHash } from "../api/ports.js";
import type { RowSource } from "../database/combined-rows.js";
import type { RowRules } from "../database/constraint-index.js";
import { contestedKey, NOTHING, NUMBER_BYTES, numberBytes, readNumber, uniqueKey } from "../database/key-space.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { uniqueValuesOf, type ValueKey, type VisibleValue, valueKeyBytes, valueKeyOf } from "./ruled-values.js";
import { haveSameRows } from "./with-columns.js";

type Claims = ReadonlyMap<Uuid, UniqueClaim>;
const NO_CLAIMS: Claims = new Map();

export const CLAIM_BYTES = 2 * UUID_BYTES + NUMBER_BYTES;

/** Reads which entries claim each of the unique values, in a single call. */
export const readUniqueRows = async (source: RowSource, keys: readonly ValueKey[]): Promise<Map<ValueKey, Claims>> => {
  if (keys.length === 0) return new Map();
  const rows = await source.getMany(keys.map((key) => uniqueKey(valueKeyBytes(key))));
  return new Map(keys.map((key, index) => [key, holdersOfRow(rows[index])]));
};

export const holdersOfRow = (row: Uint8Array | undefined): Claims => {
  if (row === undefined) return NO_CLAIMS;
  const claims = new Map<Uuid, UniqueClaim>();
  for (let offset = 0; offset < row.length; offset += CLAIM_BYTES) {
    const uuid = uuidFromBytes<Uuid>(row, offset);
    const server = uuidFromBytes<ServerUuid>(row, offset + UUID_BYTES);
    claims.set(uuid, { uuid, changeId: { server, ts: readNumber(row, offset + 2 * UUID_BYTES) } });
  }
  return claims;
};

export const maskedHolders = (claims: Claims, policy: UniquePolicy): ReadonlySet<Uuid> =>
  // Most values are claimed by only one entry.
  claims.size < 2 ? NO_ENTRIES : new Set(settleUnique([...claims.values()], policy).masked.map(({ uuid }) => uuid));

const NO_ENTRIES: ReadonlySet<Uuid> = new Set();

/** Collects the changes that one commit makes to the claims on unique values. */
export class UniqueChanges {
  readonly #changes = new Map<ValueKey, Map<Uuid, UniqueClaim | undefined>>();
  readonly #stored = new Map<ValueKey, Claims>();

  constructor(private readonly index: RowRules) {}

  /** Records that an entry changes from `before` to `after`, and returns the values that it newly claims. */
  replace(uuid: Uuid, before: EntryState | undefined, after: EntryState | undefined): [ValueKey, VisibleValue][] {
    if (haveSameRows(before, after, this.index.constraints)) return [];
    const gone = uniqueValuesOf(before, this.index);
    const made = uniqueValuesOf(after, this.index);
    for (const key of gone.keys()) if (!made.has(key)) this.#change(key, uuid, undefined);
    for (const [key, { changeId }] of made) {
      // Skip an unchanged claim, so that unrelated writes do not rewrite the row of a widely shared value.
      const claimed = gone.get(key);
      if (claimed && compareChangeIds(claimed.changeId, changeId) === 0) continue;
      this.#change(key, uuid, { uuid, changeId });
    }
    return [...made].filter(([key]) => !gone.has(key));
  }

  /** Returns an entry other than `uuid` that claims a value after these changes. The value's row must be loaded. */
  otherClaimant(key: ValueKey, uuid: Uuid): Uuid | undefined {
    const changes = this.#changes.get(key);
    for (const one of this.#stored.get(key)?.keys() ?? []) if (one !== uuid && !changes?.has(one)) return one;
    for (const [one, claim] of changes ?? []) if (one !== uuid && claim) return one;
    return undefined;
  }

  /** Returns the claims on a value after these changes. The value's row must be loaded. */
  claimants(key: ValueKey): Claims {
    const claims = new Map(this.#stored.get(key));
    for (const [uuid, claim] of this.#changes.get(key) ?? []) {
      if (claim) claims.set(uuid, claim);
      else claims.delete(uuid);
    }
    return claims;
  }

  /** Loads the rows of all changed values, and of the values in `others`. */
  async load(source: RowSource, others: readonly ValueKey[] = []): Promise<void> {
    const missing = [...this.#changes.keys(), ...others].filter((key) => !this.#stored.has(key));
    const { entriesReadMax: together } = REPLICA_LIMITS;
    for (let start = 0; start < missing.length; start += together)
      for (const [key, claims] of await readUniqueRows(source, missing.slice(start, start + together)))
        this.#stored.set(key, claims);
  }

  /** Yields the entries that win or lose a unique value through these changes. All rows must be loaded. */
  *withChangedVisibility(policy: UniquePolicy): Generator<Uuid> {
    for (const [key, changes] of this.#changes) {
      const stored = this.#stored.get(key) ?? new Map();
      if (stored.size + changes.size < 2) continue;
      const [was, is] = [maskedHolders(stored, policy), maskedHolders(this.claimants(key), policy)];
      for (const uuid of was) if (!is.has(uuid)) yield uuid;
      for (const uuid of is) if (!was.has(uuid)) yield uuid;
    }
  }

  get changed(): Iterable<ValueKey> {
    return this.#changes.keys();
  }

  /** Returns the operations that store the claims on a value. The value's row must be loaded. */
  operationsFor(key: ValueKey): Operation[] {
    const [bytes, claims] = [valueKeyBytes(key), this.claimants(key)];
    const row = { key: uniqueKey(bytes), value: claims.size === 0 ? undefined : holdersRow(claims) };
    const [wasContested, isContested] = [(this.#stored.get(key)?.size ?? 0) > 1, claims.size > 1];
    if (isContested === wasContested) return [row];
    return [row, { key: contestedKey(bytes), value: isContested ? NOTHING : undefined }];
  }

  #change(key: ValueKey, uuid: Uuid, claim: UniqueClaim | undefined): void {
    this.#changes.set(key, (this.#changes.get(key) ?? new Map()).set(uuid, claim));
  }
}

/**
 * Returns the keys for the other Unicode normalization forms of a string. These forms look identical but have different
 * bytes (https://unicode.org/reports/tr15).
 */
export const otherSpellingsOf = ({ attribute, bytes }: VisibleValue, createHash: CreateHash): ValueKey[] => {
  const value = bytes.some((byte, index) => index > 0 && byte > 0x7f) && decodeValue(bytes);
  if (typeof value !== "string") return [];
  const others = new Set([value.normalize("NFC"), value.normalize("NFD")]);
  others.delete(value);
  return [...others].map((other) => valueKeyOf({ attribute, bytes: encodeValue(other) }, createHash));
};

/** Encodes the claims on one value, sorted by UUID. */
export const holdersRow = (claims: Claims): Uint8Array =>
  joinedBytes(
    [...claims.values()]
      .sort((left, right) => (left.uuid < right.uuid ? -1 : 1))
      .flatMap(({ uuid, changeId }) => [uuidToBytes(uuid), uuidToBytes(changeId.server), numberBytes(changeId.ts)]),
  );
