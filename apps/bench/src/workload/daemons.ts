import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { Agent } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { ask } from "../daemon/ask.js";
import { Daemon } from "../daemon/daemon.js";
import { writeSampleFile } from "../daemon/sample-file.js";
import { type Measurement, mediansOf, percentile, perSecond, timeOf } from "../report/measurement.js";
import { withUsage } from "../report/usage.js";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";
import { sized } from "../sized.js";
import { mappedMemoryMiB, watchOwnMemory } from "../subject/process-memory.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { startNode } from "./nodes.js";
import { text } from "./workload.js";

const REFRESH = ["refresh-replication-consumer", "--discard-local-changes"];

/** Runs a job with two daemons that are partners of each other. */
const withPair = async <Result>(
  job: (daemons: readonly [Daemon, Daemon], directory: string) => Promise<Result>,
): Promise<Result> => {
  const directory = temporaryDirectory("daemons");
  const daemons = await Daemon.createPair(directory);
  try {
    await Promise.all(daemons.map((daemon) => daemon.start()));
    return await job(daemons, directory);
  } finally {
    await Promise.all(daemons.map((daemon) => daemon.stop()));
  }
};

const READS = sized(1_500, 10);
/** The pause between reads, which simulates a client that processes each result. */
const READ_PAUSE_MS = 1;
/** A prime stride makes the reads visit all entries in a scattered order. */
const STRIDE = 7_919;

/** Measures HTTP read latency while a daemon is idle and while it is being refreshed. */
export const httpReads = (entries = 10_000): Promise<readonly Measurement[]> =>
  withPair(async ([supplier, reader], directory) => {
    await supplier.run(["import", writeSampleFile(join(directory, "sample.ndjson"), entries)]);
    await reader.run(REFRESH);
    const agent = new Agent({ keepAlive: true });
    const [alone, busy]: [number[], number[]] = [[], []];
    const readOne = async (times: number[]): Promise<void> => {
      await sleep(READ_PAUSE_MS);
      const path = `/v1/entries/${sampleUuid(((alone.length + busy.length) * STRIDE) % entries)}`;
      times.push((await ask(agent, reader.socketPath, { path })).ms);
    };
    while (alone.length < READS) await readOne(alone);
    let isRefreshing = true;
    const refreshing = reader.run(REFRESH).finally(() => {
      isRefreshing = false;
    });
    const [, usage] = await withUsage(async () => {
      while (isRefreshing) await readOne(busy);
      await refreshing;
    });
    agent.destroy();
    return [
      {
        what: `HTTP reads by uuid during a refresh of ${text(entries)} entries, p99`,
        value: percentile(busy, 99),
        unit: "ms",
        limit: { subject: "idle", value: percentile(alone.slice(READS / 3), 99) },
        goal: 2,
        usage,
      },
    ];
  });

/** Measures short commands against a running node, compared with starting Node.js on an empty script. */
export const commands = async (): Promise<readonly Measurement[]> => {
  const directory = temporaryDirectory("commands");
  const empty = join(directory, "empty.mjs");
  writeFileSync(empty, "");
  const daemon = await Daemon.create(directory);
  await daemon.start();
  try {
    const medians = await mediansOf(20, {
      bare: () => timeOf(() => promisify(execFile)(process.execPath, [empty])),
      status: () => daemon.timeOf(["status"]),
      "entry list": () => daemon.timeOf(["entry", "list"]),
      configtest: () => daemon.timeOf(["configtest"]),
      "--help": () => daemon.timeOf(["--help"]),
    });
    const { bare, cold: _, usage, ...ours } = medians;
    return Object.entries(ours).map(([command, value]) => ({
      what: `concordat ${command}`,
      value,
      unit: "ms",
      limit: { subject: "bare node", value: bare },
      usage: usage[command as keyof typeof ours],
      goal: 1.3,
    }));
  } finally {
    await daemon.stop();
  }
};

/** Measures `concordat import` and `concordat export`, compared with a refresh of the same entries. */
export const importExport = (entries = 20_000): Promise<readonly Measurement[]> =>
  withPair(async ([node, partner], directory) => {
    const imported = async (count: number): Promise<readonly [ms: number, ownMiB: number]> => {
      const file = writeSampleFile(join(directory, `${count}.ndjson`), count);
      const stop = watchOwnMemory(node.pid);
      return [await node.timeOf(["import", file, "--no-update"]), stop()];
    };
    const idleMappedMiB = mappedMemoryMiB(node.pid);
    const [, fewMiB] = await imported(entries / 10);
    const [[importMs, allMiB], importUsage] = await withUsage(() => imported(entries));
    const mappedMiB = mappedMemoryMiB(node.pid) - idleMappedMiB;
    const limit = { subject: "refresh", value: perSecond(entries, await partner.timeOf(REFRESH)) };
    const [exportMs, exportUsage] = await withUsage(() => node.timeOf(["export"]));
    const [againMs, againUsage] = await withUsage(() => node.timeOf(["import", join(directory, `${entries}.ndjson`)]));
    const what = `of ${text(entries)} entries`;
    return [
      { what: `import ${what}`, value: perSecond(entries, importMs), unit: "/s", limit, goal: 0.5, usage: importUsage },
      {
        what: `import ${what} again`,
        value: againMs,
        unit: "ms",
        limit: { subject: "the first import", value: importMs },
        goal: 0.33,
        usage: againUsage,
      },
      {
        what: `import ${what}: peak private memory of the daemon`,
        value: allMiB,
        unit: "MiB",
        limit: { subject: "a tenth of the entries", value: fewMiB },
        goal: 1.5,
      },
      { what: `import ${what}: resident memory of the mapped file`, value: mappedMiB, unit: "MiB" },
      { what: `export ${what}`, value: perSecond(entries, exportMs), unit: "/s", limit, goal: 1, usage: exportUsage },
    ];
  });

/** Measures the daemon's startup time with many entries, compared with an empty database. */
export const daemonStart = async (entries = 50_000): Promise<readonly Measurement[]> => {
  const directory = temporaryDirectory("start");
  const [empty, full] = await Daemon.createPair(directory);
  await full.start();
  await full.run(["import", writeSampleFile(join(directory, "sample.ndjson"), entries)]);
  await full.stop();
  const startOf = (daemon: Daemon) => async (): Promise<number> => {
    const ms = await timeOf(() => daemon.start());
    await daemon.stop();
    return ms;
  };
  const { fullMs, emptyMs, usage } = await mediansOf(8, { emptyMs: startOf(empty), fullMs: startOf(full) });
  return [
    {
      what: `daemon startup with ${text(entries)} entries`,
      value: fullMs,
      unit: "ms",
      limit: { subject: "empty database", value: emptyMs },
      usage: usage.fullMs,
      goal: 1.3,
    },
  ];
};

const TRANSACTIONS = 40;
const PER_TRANSACTION = 100;

/** Measures transactions over HTTP, compared with transactions through the library. */
export const httpWrites = async (): Promise<readonly Measurement[]> => {
  const daemon = await Daemon.create(temporaryDirectory("writes"));
  const node = await startNode();
  await daemon.start();
  const agent = new Agent({ keepAlive: true });
  const writeOverHttp = async (): Promise<void> => {
    for (let transaction = 0; transaction < TRANSACTIONS; transaction += 1) {
      const operations = Array.from({ length: PER_TRANSACTION }, (_, index) => ({
        op: "create",
        attributes: sampleAttributes(index),
      }));
      await ask(agent, daemon.socketPath, { method: "POST", path: "/v1/transactions", body: { operations } });
    }
  };
  try {
    const { httpMs, libraryMs, usage } = await mediansOf(6, {
      httpMs: () => timeOf(writeOverHttp),
      libraryMs: () => node.writeInTransactions(TRANSACTIONS, PER_TRANSACTION),
    });
    const entries = TRANSACTIONS * PER_TRANSACTION;
    return [
      {
        what: `entries written over HTTP, in transactions of ${PER_TRANSACTION}`,
        value: perSecond(entries, httpMs),
        unit: "/s",
        limit: { subject: "the library", value: perSecond(entries, libraryMs) },
        usage: usage.httpMs,
        goal: 0.5,
      },
    ];
  } finally {
    agent.destroy();
    await daemon.stop();
  }
};
