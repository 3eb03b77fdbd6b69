import type { Situation } from "./follow-remedy.js";

/** Puts nodes into a problem state. Returns `undefined` if that is not possible on this machine. */
export type Plant = () => Promise<Situation | undefined>;

/** One setup function for each alternative remedy, in the order in which the remedies are listed. */
export type Plants = readonly [Plant, ...Plant[]];
