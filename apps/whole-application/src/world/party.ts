import type { Rights } from "../model/rights.js";
import type { Rows } from "../model/row.js";
import type { AllKindCalls } from "./kind-calls.js";
import type { SchemaVersion } from "./schema.js";
import type { TestClock } from "./test-clock.js";

/** A loss of power during one of the next commits. */
export interface Crash {
  /** The number of commits that succeed first. */
  commitsBefore: number;
  /** Whether the interrupted commit has reached the disk. */
  readonly isDurable: boolean;
}

/** A node or a tablet. */
export interface Party {
  readonly name: string;
  readonly role: "hub" | "site" | "tablet";
  readonly clock: TestClock;
  readonly kinds: AllKindCalls;
  readonly disk: { readonly hasCrashed: boolean };
  rights: Rights;
  /** The version of the schema with which the party is opened next. */
  schemaVersion: SchemaVersion;
  open(): Promise<void>;
  close(): Promise<void>;
  /** Returns all entries. A node includes the attributes that its schema does not declare. */
  rows(): Promise<Rows>;
  /** Runs a transaction, and returns its ID in the history, if it has one. */
  transact(work: (kinds: AllKindCalls) => Promise<void>): Promise<string | undefined>;
  countUnsent(): Promise<number>;
  planCrash(crash: Crash): void;
  /** Cancels the planned crash. If it has already happened, reopens the party and returns true. */
  recover(): Promise<boolean>;
}

export const siteRightsOf = ({ rights, role }: Party): Rights | undefined => (role === "site" ? rights : undefined);
