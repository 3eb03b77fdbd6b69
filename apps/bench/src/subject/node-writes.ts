import { EventEmitter, once } from "node:events";
import { timeOf } from "../report/measurement.js";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";
import { opened } from "./node.js";

export interface AttributeChange {
  readonly from: number;
  readonly count: number;
  readonly attribute: string;
  readonly value: string;
}

const FILL_TRANSACTION = 1_000;

/** Creates the first `count` sample entries. */
export const fill = async (count: number): Promise<void> => {
  for (let start = 0; start < count; start += FILL_TRANSACTION) {
    await opened().replica.transact(async (transaction) => {
      const end = Math.min(start + FILL_TRANSACTION, count);
      for (let index = start; index < end; index += 1)
        await transaction.create(sampleAttributes(index), { uuid: sampleUuid(index) });
    });
  }
};

/** Changes one attribute of each entry, in separate transactions. */
export const change = async ({ from, count, attribute, value }: AttributeChange): Promise<void> => {
  const { replica } = opened();
  const changes = Array.from({ length: count }, (_, at) =>
    replica.modify(sampleUuid(from + at), { [attribute]: `${value} ${at}` }),
  );
  await Promise.all(changes);
};

/** Returns the time in milliseconds for `count` sequential durable writes. */
export const writeOneByOne = (count: number): Promise<number> =>
  timeOf(async () => {
    for (let index = 0; index < count; index += 1) await opened().replica.create(sampleAttributes(index));
  });

/** Returns the time in milliseconds for sequential transactions that create `size` entries each. */
export const writeInTransactions = (transactions: number, size: number): Promise<number> =>
  timeOf(async () => {
    for (let done = 0; done < transactions; done += 1) {
      await opened().replica.transact(async (transaction) => {
        for (let index = 0; index < size; index += 1) await transaction.create(sampleAttributes(index));
      });
    }
  });

/** Returns the time in milliseconds for `count` writes that are spread over concurrent writers. */
export const writeTogether = (writers: number, count: number): Promise<number> =>
  timeOf(() => Promise.all(Array.from({ length: writers }, () => writeOneByOne(count / writers))));

/** A written entry, and the start time of its write on the monotonic clock that all processes share. */
export interface Written {
  readonly uuid: string;
  readonly atMs: number;
}

export const writeOne = async (): Promise<Written> => {
  const atMs = machineMs();
  return { uuid: await opened().replica.create({ at: Date.now() }), atMs };
};

const arrivals = new Map<string, number>();
const arrived = new EventEmitter();

/** Starts recording the time at which each entry becomes visible on this node. */
export const followArrivals = (): void => {
  void (async () => {
    for await (const { kind, uuid } of opened().replica.changes()) {
      if (kind !== "put") continue;
      arrivals.set(uuid, machineMs());
      arrived.emit(uuid);
    }
  })();
};

/** Waits for an entry to become visible, and returns its arrival time. */
export const arrivalOf = async (uuid: string): Promise<number> => {
  if (!arrivals.has(uuid)) await once(arrived, uuid);
  return arrivals.get(uuid) as number;
};

export const machineMs = (): number => Number(process.hrtime.bigint()) / 1e6;
