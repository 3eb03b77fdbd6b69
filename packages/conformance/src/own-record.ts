import { hexToBytes } from "@noble/hashes/utils.js";
import type { Item } from "./message-pack.js";

/** Builds the record of a live entry with one attribute, written by the first server in the table. */
export const liveRecord = (
  uuid: string,
  ts: number,
  name: string,
  states: Readonly<Record<string, Item>>,
  conflictOf?: string,
): Item => [
  hexToBytes(uuid),
  [0, ts],
  conflictOf === undefined ? null : hexToBytes(conflictOf),
  new Map([[name, new Map(Object.entries(states))]]),
];

/** Builds the record of a live entry with one register. */
export const registerRecord = (uuid: string, ts: number, name: string, value: Item, conflictOf?: string): Item =>
  liveRecord(uuid, ts, name, { register: [[0, ts], value] }, conflictOf);

/** Builds the record of a live entry whose title says that the conformance runner created it. */
export const markerRecord = (uuid: string, ts: number): Item =>
  registerRecord(uuid, ts, "title", "made by concordat conformance, which deletes it");
