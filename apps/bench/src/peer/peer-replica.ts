import { createHash } from "node:crypto";
import { timeOf } from "../report/measurement.js";
import type { AttributeChange } from "../subject/node-writes.js";
import type { Peer } from "./peer.js";

/** The libraries are loaded on demand, so that each process loads only the library being measured. */
const PEERS = {
  PouchDB: async (): Promise<Peer> => (await import("./pouchdb.js")).openPouchdb(),
  Yjs: async (): Promise<Peer> => new (await import("./yjs.js")).YjsPeer(),
  Loro: async (): Promise<Peer> => new (await import("./loro.js")).LoroPeer(),
};

export type PeerName = keyof typeof PEERS;

let peer: Peer | undefined;

const opened = (): Peer => {
  if (peer === undefined) throw new Error("The replica is not open. Call open() first.");
  return peer;
};

/** Replaces the current replica with a new, empty one. */
export const open = async (name: PeerName): Promise<void> => {
  await peer?.end?.();
  peer = await PEERS[name]();
};

export const fill = (count: number): void | Promise<void> => opened().fill(count);
export const change = (changes: AttributeChange): void | Promise<void> => opened().change(changes);
export const seen = (): unknown => opened().seen();

/**
 * Returns the changes that a replica in another process is missing, and the time taken to compute them in milliseconds.
 */
export const offer = async (seen?: unknown): Promise<{ readonly ms: number; readonly offer: unknown }> => {
  let made: unknown;
  const ms = await timeOf(async () => {
    made = opened().offer(seen);
  });
  return { ms, offer: made };
};

/** Applies the changes returned by `offer`, and returns the elapsed time in milliseconds. */
export const take = (offer: unknown, isAll = false): Promise<number> => timeOf(async () => opened().take(offer, isAll));

/** Returns a hash of all entries that does not depend on the order of entries or attributes. */
export const digest = async (): Promise<string> => {
  const lines = Array.from(await opened().entries(), ([id, attributes]) =>
    JSON.stringify([id, Object.entries(attributes).sort(([left], [right]) => (left < right ? -1 : 1))]),
  );
  return createHash("sha256").update(lines.sort().join("\n")).digest("hex");
};
