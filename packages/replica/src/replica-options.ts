import type { UniquePolicy } from "@concordat/crdt";
import { DEFAULT_LIMITS, type ProtocolLimits } from "@concordat/protocol";
import type { Storage } from "@concordat/storage";
import { expectKnownOptions } from "./api/arguments.js";
import type { CertificateExchange } from "./api/certificate-exchange.js";
import type { Kinds } from "./api/entry-kinds.js";
import { LIVE_DEFAULTS, type LiveChanges } from "./api/live-settings.js";
import type { PartnerOptions } from "./api/partner.js";
import { type Clock, type CreateHash, type Log, type Random, SILENT_LOG } from "./api/ports.js";
import type { Schema } from "./api/schema.js";
import type { KnownRules } from "./api/typed-attributes.js";
import type { DiscardedEntry } from "./replacement/lost-changes.js";
import { type ChunkLimits, DEFAULT_CHUNK } from "./replication/session/chunk-limits.js";
import { systemClock, systemHash, systemRandom } from "./runtime/system-ports.js";

/** The options of `openReplica`. */
export interface ReplicaOptions<S extends Schema = Schema, All extends Kinds | undefined = Kinds | undefined>
  extends LiveChanges {
  /** Where the data is stored, such as `lmdbStorage(folder)` or `memoryStorage()`. Closing the replica closes it. */
  readonly storage: Storage;
  /** The rules for attributes, in entries of every kind. */
  readonly attributes?: S & KnownRules<S>;
  /** The kinds of entries, from `defineKinds`. */
  readonly kinds?: All | undefined;
  /**
   * Whose rules count: the `own` ones (default), or as in the daemon, which has no code, those that the nodes of the
   * `domain` have stated. There, it states its `attributes`, and keeps to them itself.
   */
  readonly rules?: "own" | "domain" | undefined;
  /** The kind of entries whose attribute `kind` is not set, as those of an earlier program. */
  readonly unnamed?: string | undefined;
  /**
   * Which entry shows a unique value that several have after a merge: the `earliest` (default), or with `all`, none.
   * Must be the same on all nodes.
   */
  readonly uniqueConflict?: UniquePolicy | undefined;
  /** The nodes to replicate with. `Replica.setPartners` changes them later. */
  readonly partners?: readonly PartnerOptions[] | undefined;
  /** Exchanges certificates with partners. */
  readonly certificates?: CertificateExchange | undefined;
  /** The size limits of entries and protocol messages. */
  readonly limits?: ProtocolLimits | undefined;
  /** The size of a chunk when supplying; defaults to 512 entries or 256 KiB. */
  readonly chunk?: ChunkLimits | undefined;
  /**
   * Whether to keep a replaced database until the next refresh succeeds (default), or only until the replica is opened
   * again.
   */
  readonly keepReplacedDatabase?: boolean | undefined;
  /**
   * Receives what a refresh or restore discards, deletions included, before it happens. If it rejects, nothing is
   * discarded. With the cause `removed`: entries that others deleted while this node was away.
   */
  readonly onDiscard?: ((entries: AsyncIterable<DiscardedEntry>, cause?: "removed") => Promise<void>) | undefined;
  /**
   * Allows automatic refreshes to discard changes without `onDiscard`. Defaults to false, which refuses such a refresh.
   */
  readonly mayDiscard?: boolean | undefined;
  /** The program's name in `Hello`. */
  readonly software?: string | undefined;
  /**
   * Whether errors and refused refreshes name `calls` of this library (default), or `commands` of the daemon, whose
   * status has remedies of its own.
   */
  readonly remedies?: "calls" | "commands" | undefined;
  /** The source of time. The default is the system clock. */
  readonly clock?: Clock | undefined;
  /** The source of randomness. The default is the system's secure generator. */
  readonly random?: Random | undefined;
  /** Receives log events. By default, they are discarded. */
  readonly log?: Log | undefined;
  /** The SHA-256 implementation. The default uses `node:crypto`. */
  readonly createHash?: CreateHash | undefined;
}

/** All options, so that a misspelt one is refused. */
const DEFAULTS = {
  storage: undefined,
  attributes: {},
  kinds: undefined,
  rules: "own",
  unnamed: undefined,
  uniqueConflict: "earliest",
  partners: [],
  ...LIVE_DEFAULTS,
  certificates: undefined,
  limits: DEFAULT_LIMITS,
  chunk: DEFAULT_CHUNK,
  keepReplacedDatabase: true,
  onDiscard: undefined,
  mayDiscard: false,
  software: "concordat",
  remedies: "calls",
  clock: systemClock,
  random: systemRandom,
  log: SILENT_LOG,
  createHash: systemHash,
} satisfies Readonly<Record<keyof ReplicaOptions, unknown>>;

/** The options of a replica, with the defaults of those that were left out. */
export type ReplicaSettings = {
  readonly [Name in keyof ReplicaOptions]-?: (typeof DEFAULTS)[Name] extends undefined
    ? ReplicaOptions[Name]
    : NonNullable<ReplicaOptions[Name]>;
};

/** @throws ReplicaError `invalid_argument` for a misspelt option. */
export const settingsOf = (options: ReplicaOptions): ReplicaSettings => {
  expectKnownOptions(options, DEFAULTS);
  const names = Object.keys(DEFAULTS) as (keyof ReplicaOptions)[];
  return Object.fromEntries(names.map((name) => [name, options[name] ?? DEFAULTS[name]])) as unknown as ReplicaSettings;
};
