import type { Answer, Query } from "../model/calls.js";
import type { Step } from "../session.js";
import type { Node } from "../world.js";
import type { Device, HasKinds } from "./typed-calls.js";

/** Compares what a transaction or a client reads with the model after the current step. */
export type CheckReads = (moment: string, reader: HasKinds) => Promise<void>;

/** One way to write to a database. Each interface has a node of its own. */
export interface Interface {
  readonly name: string;
  readonly node: Node;
  readonly device?: Device;
  /**
   * Returns the function that makes the call through this interface. Returns `undefined` if the manual says that the
   * interface has no such call, and the call is then made through the node's library.
   */
  readonly prepare: (step: Step) => ((check: CheckReads) => Promise<unknown>) | undefined;
  /** Waits until all parts of the interface have the latest write. */
  readonly settle?: () => Promise<unknown>;
  /** Answers a query with HTTP filters. Returns `undefined` if the query has no equivalent. */
  readonly filter?: (query: Query) => Promise<Answer | undefined>;
}
