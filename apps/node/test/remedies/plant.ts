import type { Situation } from "./follow-remedy.js";

/** Puts nodes into a problem state. Returns `undefined` if that is not possible on this machine. */
export type Plant = () => Promise<Situation | undefined>;

/** One setup function for each of the remedy's alternatives, in the same order. */
export type Plants = readonly [Plant, ...Plant[]];
