import type { RegisterState, ServerUuid, ValueBytes } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";

/*
 * A client's transaction can increment one counter a thousand times, and the counter's `COUNTED` note can have
 * thousands of rows. Each increment changes only the client's row and the server's row. A large note is therefore
 * written with those two rows at its end, so that the next increment can replace them without decoding the others.
 */

type KeyedRow = readonly [key: string, step: number, amount: number];

/** The last two rows of a note that this process has just encoded. */
export interface NoteTail {
  readonly server: ServerUuid;
  readonly clientRow: KeyedRow;
  readonly serverRow: KeyedRow;
  /** The sum of all other rows. */
  readonly restSum: number;
}

const TAILS = new WeakMap<ValueBytes, NoteTail>();

export const findTail = ({ siblings, value }: RegisterState): NoteTail | undefined =>
  value && siblings.length === 0 ? TAILS.get(value) : undefined;

export const sumWithTail = ({ clientRow, restSum, serverRow }: NoteTail): number =>
  restSum + clientRow[2] + serverRow[2];

/** Records that `value` ends with the rows of `tail`, and returns `value`. */
export const rememberTail = (value: ValueBytes, tail: NoteTail): ValueBytes => {
  if (Number.isSafeInteger(tail.clientRow[2]) && Number.isSafeInteger(tail.serverRow[2])) TAILS.set(value, tail);
  return value;
};

/** Returns a copy of `value` that ends with the rows of `after` instead of those of `before`. */
export const replaceTail = (value: ValueBytes, before: NoteTail, after: NoteTail): ValueBytes => {
  const restLength = value.length - encodeValue(before.clientRow).length - encodeValue(before.serverRow).length;
  const [client, server] = [encodeValue(after.clientRow), encodeValue(after.serverRow)];
  const bytes = new Uint8Array(restLength + client.length + server.length);
  bytes.set(value.subarray(0, restLength));
  bytes.set(client, restLength);
  bytes.set(server, restLength + client.length);
  return rememberTail(bytes as ValueBytes, after);
};
