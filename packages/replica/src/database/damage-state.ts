import { ReplicaError } from "../api/replica-error.js";
import { type Damage, damageMessage } from "./damage.js";
import { HOLES_MESSAGE, type Holes, holdsOnlyRecords } from "./holes.js";

/** How far a database can be trusted. A database is always in exactly one of these states. */
export type DamageState =
  /** The database has every change that its version vector covers. */
  | "whole"
  /** Only history records are missing. The state ends automatically. */
  | "history-holes"
  /** Entries are missing in known ranges of UUIDs. All other entries are correct. */
  | "holes"
  /** Like `holes`, but an operator has accepted that backups are incomplete. */
  | "acknowledged-holes"
  /** The readable rows are in a sound file, but anything may be missing. A refresh or a restore must replace them. */
  | "salvaged"
  /** The open store has failed a check, and rejects every call. Reopening the replica salvages it. */
  | "damaged";

const WHOLE: readonly DamageState[] = ["whole"];
const ALL_ENTRIES: readonly DamageState[] = [...WHOLE, "history-holes"];
const IN_SERVICE: readonly DamageState[] = [...ALL_ENTRIES, "holes", "acknowledged-holes"];
const READABLE: readonly DamageState[] = [...IN_SERVICE, "salvaged"];

/** The states in which each class of operation may run. A whole database allows everything. */
const ALLOWED_IN = {
  /** Reporting the node's condition. */
  status: [...READABLE, "damaged"],
  /** Reading and storing metadata, such as a partner's schema. */
  metadata: READABLE,
  /** Replacing the database with a partner's copy. */
  refresh: READABLE,
  /** Reads by UUID or by a unique value. They still fail for an entry in a hole. */
  get: IN_SERVICE,
  /** Transactions, schema changes and index builds. They still fail for an entry in a hole. */
  write: IN_SERVICE,
  /** Asking a partner for changes. The request also acknowledges every change that the version vector covers. */
  pull: IN_SERVICE,
  /** Sending changes or single entries to a partner. */
  supply: IN_SERVICE,
  /** Queries, totals, the change feed, and all other work that takes an absent entry for one that does not exist. */
  list: ALL_ENTRIES,
  /** Reading the history, and reverting transactions. */
  history: WHOLE,
  /** Writing a backup. An incomplete backup could displace a complete one, so an operator has to agree first. */
  backup: [...WHOLE, "acknowledged-holes"],
  /** Copying or comparing all records, for a partner or a compaction. Lost records would appear to be deleted. */
  copy: WHOLE,
  /** Purging old tombstones. A partner that has missed a purge can no longer fill a hole. */
  purge: WHOLE,
  /** Rejoining, healing a fork, restamping and renewing the server UUID, which need all of the node's own changes. */
  reconcile: WHOLE,
} as const satisfies Record<string, readonly DamageState[]>;

export type OperationClass = keyof typeof ALLOWED_IN;

/** The fields of a database that determine its state. */
export interface DamageFacts {
  readonly damage?: Damage | undefined;
  readonly holes?: Holes | undefined;
}

export const damageStateOf = ({ damage, holes }: DamageFacts): DamageState => {
  if (damage) return damage.salvage ? "salvaged" : "damaged";
  if (holes === undefined) return "whole";
  if (holdsOnlyRecords(holes)) return "history-holes";
  return holes.isAcknowledged ? "acknowledged-holes" : "holes";
};

/** Returns whether the database is in service, and lacks records that a partner could return. */
export const hasHoles = ({ damage, holes }: DamageFacts): boolean => holes !== undefined && damage === undefined;

/** Returns whether the database's state allows a class of operation. */
export const allows = (database: DamageFacts, operation: OperationClass): boolean =>
  !(database.damage || database.holes) || ALLOWED_IN[operation].includes(damageStateOf(database));

/**
 * Returns `database` if its state allows a class of operation.
 *
 * @throws ReplicaError `database_corrupt`.
 */
export const expectAllowed = <T extends DamageFacts>(database: T, operation: OperationClass): T => {
  if (!(database.damage || database.holes) || allows(database, operation)) return database;
  throw new ReplicaError("database_corrupt", describeDamage(database));
};

/** Explains the state of a database that is not whole. */
export const describeDamage = (database: DamageFacts): string => {
  if (database.damage) return damageMessage(database.damage);
  if (damageStateOf(database) !== "history-holes") return HOLES_MESSAGE;
  return "Disk damage has made some history records unreadable. No entry is affected. Retry in a minute, when this node has fetched the records from a partner or has given them up.";
};
