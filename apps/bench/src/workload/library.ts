import { type Measurement, mediansOf, perSecond, withCold } from "../report/measurement.js";
import { withUsage } from "../report/usage.js";
import { startSubject } from "../subject/start-subject.js";
import { startNode } from "./nodes.js";
import { text } from "./workload.js";

const MERGED_CHANGES = 50_000;

/** Measures merging in memory. */
export const merge = async (entries = 10_000): Promise<readonly Measurement[]> => {
  const subject = startSubject("merge-alone");
  const { ms, usage } = await mediansOf(8, { ms: () => subject.merge(entries, MERGED_CHANGES) });
  const what = `merge of ${text(MERGED_CHANGES)} single-attribute changes into ${text(entries)} entries`;
  return [{ what, value: perSecond(MERGED_CHANGES, ms), unit: "/s", usage: usage.ms }];
};

const ALONE = 500;
const TOGETHER = 3_200;
const WRITERS = 64;

/** Measures durable local writes. */
export const writes = async (): Promise<readonly Measurement[]> => {
  const node = await startNode();
  const raw = startSubject("raw-lmdb");
  const { aloneMs, rawMs, togetherMs, cold, usage } = await mediansOf(6, {
    aloneMs: () => node.writeOneByOne(ALONE),
    rawMs: () => raw.writeOneByOne(ALONE),
    togetherMs: () => node.writeTogether(WRITERS, TOGETHER),
  });
  const value = perSecond(ALONE, rawMs);
  return [
    ...withCold(
      {
        what: "one writer",
        value: perSecond(ALONE, aloneMs),
        unit: "/s",
        limit: { subject: "raw LMDB", value },
        goal: 1,
        usage: usage.aloneMs,
      },
      perSecond(ALONE, cold.aloneMs),
    ),
    {
      what: `${WRITERS} concurrent writers`,
      value: perSecond(TOGETHER, togetherMs),
      unit: "/s",
      limit: { subject: "raw LMDB, one writer", value },
      goal: 6,
      usage: usage.togetherMs,
    },
  ];
};

/** Measures reads through the library. */
export const reads = async (entries = 10_000): Promise<readonly Measurement[]> => {
  const node = await startNode({ name: { index: true } });
  const raw = startSubject("raw-lmdb");
  await node.fill(entries);
  const medians = await mediansOf(16, {
    uuidMs: () => node.readOneByOne("uuid", entries),
    nameMs: () => node.readOneByOne("name", entries),
    rawMs: () => raw.readOneByOne(entries),
  });
  const figure = (by: string, job: "uuidMs" | "nameMs"): readonly Measurement[] =>
    withCold(
      {
        what: `reads by ${by}, one by one`,
        value: perSecond(entries, medians[job]),
        unit: "/s",
        limit: { subject: "raw LMDB by key", value: perSecond(entries, medians.rawMs) },
        goal: 0.5,
        usage: medians.usage[job],
      },
      perSecond(entries, medians.cold[job]),
    );
  return [...figure("uuid", "uuidMs"), ...figure("an indexed attribute", "nameMs")];
};

/** Measures the time to read one sorted page of a kind, which should not depend on the size of the database. */
export const orderedKind = async (entries = 30_000): Promise<readonly Measurement[]> => {
  const node = startSubject("concordat");
  const few = await node.readFirstOfKind(entries / 10);
  const [many, usage] = await withUsage(() => node.readFirstOfKind(entries));
  return [
    {
      what: `first 20 sorted entries of a kind, among ${text(entries)} entries`,
      value: many,
      unit: "ms",
      limit: { subject: `among ${text(entries / 10)}`, value: few },
      goal: 1.3,
      usage,
    },
  ];
};
