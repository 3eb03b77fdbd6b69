import type { ChangeId } from "@concordat/crdt";

/**
 * Identifies one creation among the creations of a UUID. It consists of the time of the creation, and of the last
 * digits of its server's UUID, because two nodes can create a UUID in the same microsecond. Keys sort by time.
 */
export type CreationKey = string;

const [TIME_DIGITS, SERVER_DIGITS] = [16, 8];

export const creationKeyFrom = (micros: number, server: number): CreationKey =>
  String(micros).padStart(TIME_DIGITS, "0") + server.toString(16);

export const creationKeyOf = ({ ts, server }: ChangeId): CreationKey =>
  creationKeyFrom(ts, Number.parseInt(server.slice(-SERVER_DIGITS), 16));

/** Returns the two numbers that a record stores for a key. */
export const numbersOfKey = (key: CreationKey): [micros: number, server: number] => [
  Number(key.slice(0, TIME_DIGITS)),
  Number.parseInt(key.slice(TIME_DIGITS), 16),
];
