import { markerStream } from "../consumer/pull-requirements.js";
import { type Cursor, cursorItem, FEATURE, message, pullMessage, TYPE } from "../message.js";
import { type Requirement, requirementsOf, type Test } from "../requirement.js";
import type { Stream } from "../stream.js";
import { type Trial, withAsking } from "../trial.js";
import { must, NotTested, violation } from "../violation.js";

const session = requirementsOf("supplier", "7. A session");
const consuming = requirementsOf("supplier", "7.4 The consumer's part");
const limits = requirementsOf("supplier", "10. Limits");
const streams = requirementsOf("supplier", "7.3 The stream");
const crc32 = requirementsOf("supplier", "13.13 CRC-32");
const records = requirementsOf("supplier", "5. Entry records");

/** Returns a test that fails if the reply to `Refresh` has the given type of problem. */
const without =
  (kind: keyof Stream["problems"]): Test =>
  async (trial) => {
    const { [kind]: found } = (await trial.refreshed()).problems;
    if (found !== undefined) violation(found);
  };

export const streamRequirements: readonly Requirement[] = [
  session("refresh.stream", "answers Refresh with a refresh stream for the domain in its Hello", (trial) =>
    withAsking(trial, async (asking) => {
      const stream = await asking.refresh();
      must(stream.kind === "refresh", `the peer answered Refresh with a stream of type ${stream.kind}`);
      must(stream.domain === asking.hello.domain, "the domain of the stream differs from the domain in Hello");
    }),
  ),
  records("stream.records", "encodes every record canonically", without("record")),
  streams("stream.cursors", "advances the cursor with each chunk, but not beyond the head", without("cursor")),
  streams("stream.end", "ends a stream with a cursor at the head announced in Begin", without("end")),
  consuming("stream.count", "sends the correct record count in End", without("count")),
  consuming("stream.digest", "sends the correct digest in End", without("digest")),
  crc32("stream.crc32", "sends a CRC-32 as the digest if both sides announce `crc32`", (trial) =>
    withAsking(
      trial,
      async (asking) => {
        if (!asking.hello.features.includes(FEATURE.crc32))
          throw new NotTested("the peer does not announce the crc32 feature");
        const { problems } = await asking.refresh();
        if (problems.digest !== undefined) violation(problems.digest);
      },
      { features: [FEATURE.crc32] },
    ),
  ),
  limits("stream.frame-limit", "keeps its chunks within the frame limit in the consumer's Hello", async (trial) => {
    const { frameBytesMax } = await trial.refreshed();
    if (frameBytesMax <= FRAME_BYTES)
      throw new NotTested(`the peer has too little data to produce a chunk larger than ${FRAME_BYTES} bytes`);
    const stream = await withAsking(trial, (asking) => asking.refresh(), { replyFrameBytesMax: FRAME_BYTES });
    const largest = stream.frameBytesMax;
    must(
      largest <= FRAME_BYTES,
      `the peer sent a frame of ${largest} bytes, but the consumer's limit is ${FRAME_BYTES}`,
    );
  }),
  streams(
    "cursor.resumes",
    "resumes from a cursor that it issued, and sends at least the changes made since then",
    async (trial) => {
      const { rows, end } = await trial.refreshed();
      const uuid = await supplyEntryIfPulled(trial);
      await withAsking(trial, async (asking) => {
        const stream = await asking.stream(message(TYPE.refresh, cursorItem(end)));
        const isLess = [...rows].some(([server, { seen }]) => seen > (stream.rows.get(server)?.seen ?? 0));
        must(!isLess, "the peer's version vector went backwards");
        must(uuid === undefined || stream.records.has(uuid), "the peer omitted an entry that changed after the cursor");
      });
    },
  ),
  streams("cursor.commit", "ignores a cursor with an unknown commit ID, and supplies everything", (trial) =>
    expectAll(trial, (end) => ({ ...end, commit: otherThan(end.commit) })),
  ),
  streams("cursor.incarnation", "ignores a cursor from another server UUID, and supplies everything", (trial) =>
    expectAll(trial, (end) => ({ ...end, server: trial.runner.uuid() })),
  ),
  streams(
    "supply.every-change",
    "supplies an entry with an unseen change, even if the consumer has seen newer changes to that entry",
    async (trial) => {
      const older = trial.olderChange;
      if (older === undefined)
        throw new NotTested("the runner could not send the peer an entry with changes from two servers");
      const { rows } = await trial.refreshed();
      const behind = new Map([...rows].filter(([server]) => server !== older.server));
      await withAsking(trial, async (asking) => {
        const stream = await asking.stream(pullMessage({ domain: asking.hello.domain, rows: behind }));
        must(stream.records.has(older.uuid), "the peer omitted an entry whose older change the consumer had not seen");
      });
    },
  ),
];

const FRAME_BYTES = 64 * 1024;

/** Supplies a new entry and returns its UUID, or returns `undefined` if the peer does not pull from the runner. */
const supplyEntryIfPulled = async (trial: Trial): Promise<string | undefined> => {
  try {
    await trial.consumer.answerNothing(await trial.consumer.request());
  } catch (error) {
    if (error instanceof NotTested) return undefined;
    throw error;
  }
  const uuid = trial.runner.madeUuid();
  await trial.consumer.pulls(markerStream(trial, uuid).stream);
  trial.forget();
  return uuid;
};

const otherThan = (commit: string): string => (commit === "f".repeat(16) ? "0".repeat(16) : "f".repeat(16));

const expectAll = async (trial: Trial, alter: (end: Cursor) => Cursor): Promise<void> => {
  const { count, end } = await trial.refreshed();
  if (count === 0) throw new NotTested("the peer has no entries, so the test cannot detect omissions");
  await withAsking(trial, async (asking) => {
    const stream = await asking.stream(message(TYPE.refresh, cursorItem(alter(end))));
    must(stream.count >= count, `the peer used the invalid cursor and sent only ${stream.count} of ${count} records`);
  });
};
