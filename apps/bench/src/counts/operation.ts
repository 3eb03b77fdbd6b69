import type { Nodes } from "./nodes.js";

/** The measured part of an operation. Each `run` follows a call of `prepare`, which is not measured. */
export interface Job {
  /** The number of entries, writes or queries in one run. */
  readonly items: number;
  prepare?(): Promise<unknown>;
  run(): Promise<unknown>;
}

/** Opens and fills the nodes of an operation. */
export type Operation = (nodes: Nodes) => Promise<Job>;
