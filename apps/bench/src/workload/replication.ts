import { setTimeout as sleep } from "node:timers/promises";
import { type Measurement, median, mediansOf, percentile, perSecond, withCold } from "../report/measurement.js";
import { withUsage } from "../report/usage.js";
import { startSubject } from "../subject/start-subject.js";
import { makePartners, type Node, startNode, startPair } from "./nodes.js";
import { text } from "./workload.js";

/** Measures a refresh of an empty node, compared with writing the same records directly to LMDB. */
export const refresh = async (entries = 20_000): Promise<readonly Measurement[]> => {
  const [, consumer] = await startPair(entries);
  const raw = startSubject("raw-lmdb");
  const [first, firstUsage] = await withUsage(() => consumer.refreshWatched());
  const { warmMs, rawMs, usage } = await mediansOf(10, {
    warmMs: async () => {
      await consumer.empty();
      return consumer.refresh();
    },
    rawMs: () => raw.writeAtOnce(entries),
  });
  const what = `refresh of ${text(entries)} entries`;
  const warm = perSecond(entries, warmMs);
  return [
    {
      what,
      value: warm,
      unit: "/s",
      limit: { subject: "raw LMDB", value: perSecond(entries, rawMs) },
      goal: 1,
      usage: usage.warmMs,
    },
    {
      what: `${what}, in cold processes`,
      value: perSecond(entries, first.ms),
      unit: "/s",
      limit: { subject: "warm", value: warm },
      goal: 0.5,
      usage: firstUsage,
    },
    { what: `${what}: peak memory above idle`, value: first.memoryMiB, unit: "MiB" },
  ];
};

/**
 * The pause before a pull. It lets LMDB finish writing the earlier changes, so that those writes do not compete with
 * the pull for the disk.
 */
const OUTAGE_MS = 500;

/** Measures pulling and durably applying changed attributes after an outage. Both nodes declare their types. */
export const pull = async (entries = 10_000): Promise<readonly Measurement[]> => {
  const changes = entries / 2;
  const [supplier, consumer] = await startPair(0);
  await Promise.all([supplier.declareKinds(), consumer.declareKinds()]);
  await supplier.fill(entries);
  const raw = startSubject("raw-lmdb");
  await consumer.refresh();
  const { pullMs, rawMs, cold, usage } = await mediansOf(8, {
    rawMs: async (round) => {
      const from = (round % 2) * changes;
      await supplier.change({ from, count: changes, attribute: "city", value: `round ${round}` });
      await sleep(OUTAGE_MS);
      return raw.updateAtOnce(entries, changes, from);
    },
    pullMs: () => consumer.pull(),
  });
  return withCold(
    {
      what: `pull of ${text(changes)} changed attributes, of ${text(entries)} entries`,
      value: perSecond(changes, pullMs),
      unit: "/s",
      limit: { subject: "raw LMDB updates", value: perSecond(changes, rawMs) },
      usage: usage.pullMs,
      goal: 0.5,
    },
    perSecond(changes, cold.pullMs),
  );
};

/** Measures convergence after two nodes have changed different attributes of the same entries. */
export const bothWays = async (entries = 10_000): Promise<readonly Measurement[]> => {
  const count = entries / 2;
  const [left, right] = await startPair(entries);
  await right.refresh();
  await left.pull();
  const { ms, usage } = await mediansOf(6, {
    ms: async (round) => {
      await left.change({ from: 0, count, attribute: "city", value: `left ${round}` });
      await right.change({ from: 0, count, attribute: "phone", value: `right ${round}` });
      const times = await Promise.all([left.pull(), right.pull()]);
      if ((await left.digest()) !== (await right.digest())) throw new Error("The two nodes did not converge.");
      return Math.max(...times);
    },
  });
  return [
    {
      what: `${text(count)} concurrent changes per side to the same entries`,
      value: perSecond(2 * count, ms),
      usage: usage.ms,
      unit: "/s",
    },
  ];
};

/** The number of writes after which V8 has optimised the code. */
const WARMING_WRITES = 4_000;
/** The number of writes at the start of the warm-up that make up the cold figure. */
const COLD_WRITES = 300;
const WRITES = 60;
/** The pause between writes, which gives the partner time to become idle again. */
const PAUSE_MS = 2;

/** Measures the time until a write is visible on an idle partner, in warm and in cold processes. */
export const warmLatency = (): Promise<readonly Measurement[]> => latency(WARMING_WRITES);

/** Measures the same time after 1,000 writes, as released versions do, so that `--against` compares equal work. */
export const earlyLatency = (): Promise<readonly Measurement[]> => latency(1_000);

/** The reference is one raw commit plus one raw round trip. */
const latency = async (warmingWrites: number): Promise<readonly Measurement[]> => {
  const [writer, reader] = await startPair(1_000);
  await reader.refresh();
  await makePartners(writer, reader, true);
  await reader.followArrivals();
  const coldMs = median((await delaysOf(writer, reader, warmingWrites, 0)).slice(0, COLD_WRITES));
  const raw = startSubject("raw-lmdb");
  const tls = startSubject("raw-tls");
  const times: number[] = [];
  const { commitMs, tripMs, usage } = await mediansOf(5, {
    ourMs: async () => {
      const delays = await delaysOf(writer, reader, WRITES, PAUSE_MS);
      times.push(...delays);
      return median(delays);
    },
    commitMs: async () => (await raw.writeOneByOne(WRITES)) / WRITES,
    tripMs: () => tls.roundTrip(WRITES),
  });
  const limit = { subject: "one raw durable commit and one TLS round trip", value: commitMs + tripMs };
  const what = "time until a write is visible on a partner";
  return [
    ...withCold({ what: `${what}, p50`, value: percentile(times, 50), unit: "ms", limit, usage: usage.ourMs }, coldMs),
    { what: `${what}, p99`, value: percentile(times, 99), unit: "ms", limit },
  ];
};

/**
 * Returns the time in milliseconds until each write is visible on `reader`. Each write waits for the previous one to
 * arrive.
 */
const delaysOf = async (writer: Node, reader: Node, count: number, pauseMs: number): Promise<readonly number[]> => {
  const delays: number[] = [];
  for (let index = 0; index < count; index += 1) {
    const { uuid, atMs } = await writer.writeOne();
    delays.push((await reader.arrivalOf(uuid)) - atMs);
    if (pauseMs > 0) await sleep(pauseMs);
  }
  return delays;
};

/**
 * Measures a refresh with an indexed attribute and with a unique attribute, compared with a refresh without a schema.
 */
export const schemaRefresh = async (entries = 20_000): Promise<readonly Measurement[]> => {
  const supplier = await startNode();
  await supplier.fill(entries);
  const consumers = [
    await startNode(),
    await startNode({ name: { index: true } }),
    await startNode({ name: { unique: true } }),
  ] as const;
  await supplier.setPartners(await Promise.all(consumers.map((consumer) => consumer.address())));
  for (const consumer of consumers) await consumer.setPartners([await supplier.address()]);
  const refreshed = (consumer: Node) => async (): Promise<number> => {
    await consumer.empty();
    return consumer.refresh();
  };
  const medians = await mediansOf(9, {
    plain: refreshed(consumers[0]),
    indexed: refreshed(consumers[1]),
    unique: refreshed(consumers[2]),
  });
  const figure = (attribute: string, job: "indexed" | "unique"): Measurement => ({
    what: `refresh of ${text(entries)} entries with ${attribute}`,
    value: medians[job],
    usage: medians.usage[job],
    unit: "ms",
    limit: { subject: "no schema", value: medians.plain },
    goal: 1.3,
  });
  return [figure("an indexed attribute", "indexed"), figure("a unique attribute", "unique")];
};

/** A rejoin should take at most this many times as long as a refresh. */
const REJOIN_TIMES_MAX = 8;

/**
 * Measures a rejoin, in which a node that has missed purged deletions pulls all entries while both nodes accept writes.
 */
export const rejoin = async (entries = 20_000): Promise<readonly Measurement[]> => {
  const [supplier, consumer] = await startPair(entries);
  const { refreshMs } = await mediansOf(3, { refreshMs: () => consumer.refresh() });
  const { pullMs, usage } = await mediansOf(3, {
    pullMs: async () => {
      await supplier.purgeDeletion();
      const writing = [supplier, consumer].map((node) => node.writeOneByOne(50));
      const ms = await consumer.pull();
      await Promise.all(writing);
      return ms;
    },
  });
  return [
    {
      what: `rejoin with ${text(entries)} entries, during writes`,
      value: perSecond(entries, pullMs),
      unit: "/s",
      limit: { subject: "refresh", value: perSecond(entries, refreshMs) },
      goal: 1 / REJOIN_TIMES_MAX,
      usage: usage.pullMs,
    },
  ];
};
