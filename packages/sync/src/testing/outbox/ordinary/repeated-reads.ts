import { deepStrictEqual } from "node:assert/strict";
import type { ClientTransaction } from "@concordat/client";
import type { Kinds, Uuid } from "@concordat/replica";

type Reader = Record<string, (...parameters: unknown[]) => Promise<unknown>>;

/** The arguments of each read method of a transaction, for an entry and one of its numbers. */
const READS = {
  get: (uuid) => [uuid],
  getMany: (uuid) => [[uuid]],
  query: () => [],
  first: () => [],
  count: () => [],
  countBy: (_, name) => [name],
  sum: (_, name) => [name],
  min: (_, name) => [name],
  max: (_, name) => [name],
  totals: (_, name) => [{ of: name }],
} satisfies Partial<Record<keyof ClientTransaction<Kinds>["kinds"][string], (uuid: Uuid, name: string) => unknown[]>>;

export type Read = keyof typeof READS;

export const READ_METHODS = Object.keys(READS) as Read[];

const NUMBERS = { account: "cents", line: "cents", pantry: "cups", move: "cups" };

/** Reads with one method before and after `wait`, and throws unless the results are equal. */
export const expectRepeatable = async (
  transaction: object,
  method: Read,
  uuid: Uuid,
  wait: () => Promise<void>,
): Promise<void> => {
  const kinds: Record<string, Reader> = Object(transaction).kinds;
  const readAll = async (): Promise<unknown[]> => {
    const results: unknown[] = [];
    for (const [kind, name] of Object.entries(NUMBERS))
      results.push(await kinds[kind]?.[method]?.(...READS[method](uuid, name)));
    return results;
  };
  const before = await readAll();
  await wait();
  deepStrictEqual(await readAll(), before, `Nothing unseen: the result of ${method} changes during a callback.`);
};
