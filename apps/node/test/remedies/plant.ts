import type { Situation } from "./follow-remedy.js";

/** Puts nodes into a problem state. Returns `undefined` if that is not possible on this machine. */
export type Plant = () => Promise<Situation | undefined>;

/** One setup for each alternative of the remedy, in the same order. */
export type Plants = readonly [Plant, ...Plant[]];
