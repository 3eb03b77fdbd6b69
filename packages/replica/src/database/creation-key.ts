import type { ChangeId } from "@concordat/crdt";

/**
 * Identifies one creation of an entry whose UUID may have been created several times. The key is the creation time plus
 * the last digits of the server's UUID, because two nodes can create the same UUID in the same microsecond. Keys sort
 * by time.
 */
export type CreationKey = string;

const [TIME_DIGITS, SERVER_DIGITS] = [16, 8];

export const creationKeyFrom = (micros: number, server: number): CreationKey =>
  String(micros).padStart(TIME_DIGITS, "0") + server.toString(16);

export const creationKeyOf = ({ ts, server }: ChangeId): CreationKey =>
  creationKeyFrom(ts, Number.parseInt(server.slice(-SERVER_DIGITS), 16));

/** Returns the two numbers that represent a creation key in a history record. */
export const numbersOfKey = (key: CreationKey): [micros: number, server: number] => [
  Number(key.slice(0, TIME_DIGITS)),
  Number.parseInt(key.slice(TIME_DIGITS), 16),
];
