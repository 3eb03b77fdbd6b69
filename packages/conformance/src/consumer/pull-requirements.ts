import { type Cursor, FEATURE, message, nameOfType, rowAt, TYPE } from "../message.js";
import type { OwnStream, PullRequest } from "../met-consumer.js";
import { markerRecord } from "../own-record.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import type { Trial } from "../trial.js";
import { must, NotTested, violation } from "../violation.js";

const frames = requirementsOf("consumer", "2. Frames");
const session = requirementsOf("consumer", "7. A session");
const consuming = requirementsOf("consumer", "7.4 The consumer's part");
const vector = requirementsOf("consumer", "7.2 The vector of a request");
const waiting = requirementsOf("consumer", "7.5 Waiting for changes");
const follow = requirementsOf("consumer", "13.5 Follow");
const messages = requirementsOf("consumer", "6. Messages");
const compression = requirementsOf("consumer", "13.2 Compressed payloads");
const crc32 = requirementsOf("consumer", "13.13 CRC-32");
const witness = requirementsOf("consumer", "13.17 A cursor as a witness");
const progress = requirementsOf("consumer", "13.12 Progress reports");

export const pullRequirements: readonly Requirement[] = [
  frames("consumer.coalesced", "reads a stream whose frames arrive together", async (trial) => {
    await takesMarker(trial, { coalesced: true });
  }),
  session("consumer.hello-first", "sends Hello without waiting for the supplier's Hello", async ({ consumer }) => {
    await consumer.answerNothing(await consumer.request());
    must(consumer.saidHelloFirst, "the peer waited for the supplier's Hello");
  }),
  consuming(
    "consumer.applies",
    "adopts a stream's version vector after End, and resumes from its cursor",
    async (trial) => {
      const { after, cursor } = await takesMarker(trial);
      must(isSame(after.cursor, cursor), "the cursor in the next request differs from the cursor in End");
    },
  ),
  witness("consumer.written", "returns a cursor's field written unchanged on its next connection", async (trial) => {
    const { consumer } = trial;
    const written = "a5".repeat(32);
    await takesMarker(trial, { written });
    await consumer.drop();
    const request = await consumer.request();
    await consumer.answerNothing(request);
    if (request.cursor?.written === undefined) throw new NotTested("the peer does not keep the field written");
    must(request.cursor.written === written, "the peer has changed the cursor's field written");
  }),
  consuming(
    "consumer.older-row",
    "keeps a row of its version vector if Begin has an older row, or none",
    async (trial) => {
      const { consumer, runner } = trial;
      const older = rowAt(runner.nextMicros(), runner.randomBytes);
      const { stream } = markerStream(trial);
      const { after } = await consumer.pulls(stream);
      const [writer = ""] = trial.writers;
      // Each stream also has a newer row, as a real supplier's stream would.
      for (const rows of [[[runner.server, older] as const], []]) {
        const others = [...after.vector].filter(([server]) => server !== runner.server);
        const claims = new Map([...others, ...rows, [writer, rowAt(runner.nextMicros(), runner.randomBytes)]]);
        await consumer.supply(await consumer.request(), { claims, onlyClaims: true });
        const next = await consumer.request();
        await consumer.answerNothing(next);
        const [found, expected] = [next.vector, stream.claims].map((vector) => vector?.get(runner.server));
        const what = `after a Begin with ${rows.length > 0 ? "an older row" : "no row"} for a server`;
        for (const [field, name] of [
          ["seen", "seen"],
          ["at", "lineageAt"],
          ["hash", "lineageHash"],
        ] as const)
          must(
            found?.[field] === expected?.[field],
            `${what}, ${name} is ${found?.[field] ?? "missing"}, but should be ${expected?.[field]}`,
          );
      }
    },
  ),
  vector(
    "consumer.vector",
    "sends its whole version vector in a connection's first request, and a correct digest whenever it omits rows",
    async ({ consumer }) => {
      const before = await consumer.request();
      await consumer.answerNothing(before);
      const after = await consumer.request();
      await consumer.answerNothing(after);
      await consumer.drop();
      const first = await consumer.request();
      await consumer.answerNothing(first);
      for (const { vectorProblem } of [before, after, first]) must(vectorProblem === undefined, vectorProblem ?? "");
    },
  ),
  waiting("consumer.changed", "pulls after it receives Changed in reply to Subscribe", async ({ consumer }) => {
    await consumer.answerNothing(await consumer.request());
    const { followsChanged, isFirst } = await consumer.request().then(async (request) => {
      await consumer.answerNothing(request);
      return request;
    });
    if (isFirst) throw new NotTested("the peer polls instead of subscribing");
    must(followsChanged, "the peer pulled again without sending Subscribe");
  }),
  waiting(
    "consumer.pong",
    "subscribes again or pulls after it receives Pong in reply to Subscribe",
    async ({ consumer }) => {
      await consumer.answerNothing(await consumer.request());
      const said = await consumer.nextMessage();
      if (said?.type !== TYPE.subscribe) throw new NotTested("the peer polls instead of subscribing");
      await consumer.say(message(TYPE.pong));
      const next = await consumer.nextMessage();
      const isDue = next?.type === TYPE.subscribe || next?.type === TYPE.incremental || next?.type === TYPE.ping;
      if (!isDue) violation(`after Pong, the peer ${next ? `sent ${nameOfType(next.type)}` : "closed the connection"}`);
      await consumer.drop();
    },
  ),
  follow("consumer.follow", "accepts a stream in reply to Follow if the supplier announces `follow`", (trial) =>
    announcing(trial, FEATURE.follow, async () => {
      await trial.consumer.answerNothing(await trial.consumer.request());
      const { before } = await takesMarker(trial);
      if (!before.isWaiting) throw new NotTested("the peer does not send Follow");
    }),
  ),
  messages(
    "consumer.later-fields",
    "ignores elements that a later version adds to the messages of a stream",
    async (trial) => {
      await takesMarker(trial, { later: ["later", new Map([["k", null]])] });
    },
  ),
  crc32("consumer.crc32", "accepts a stream that ends with a CRC-32 if both sides announce `crc32`", (trial) =>
    announcing(trial, FEATURE.crc32, async (known) => {
      if (!known.includes(FEATURE.crc32)) throw new NotTested("the peer does not announce the crc32 feature");
      await takesMarker(trial);
    }),
  ),
  compression("consumer.deflate", "reads compressed replies if it announces `deflate`", async (trial) => {
    const known = await trial.consumer.meet();
    if (!known.includes(FEATURE.deflate)) throw new NotTested("the peer does not announce the deflate feature");
    await takesMarker(trial, { compressed: true });
  }),
  progress("consumer.progress", "accepts progress reports within a stream if both sides announce `progress`", (trial) =>
    announcing(trial, FEATURE.progress, async (known) => {
      if (!known.includes(FEATURE.progress)) throw new NotTested("the peer does not announce the progress feature");
      await takesMarker(trial, { reporting: true });
    }),
  ),
  consuming(
    "consumer.claims-at-end",
    "does not advance its version vector if a stream is interrupted before End",
    async (trial) => {
      const { consumer } = trial;
      const { stream } = markerStream(trial);
      const before = await consumer.incrementalRequest();
      const cursor = await consumer.supply(before, { ...stream, cut: true });
      const after = await consumer.request();
      await consumer.answerNothing(after);
      must(
        seenIn(trial, after) === seenIn(trial, before),
        "the peer adopted the version vector of a stream that had no End",
      );
      const isEither = isSame(after.cursor, before.cursor) || isSame(after.cursor, cursor);
      must(isEither, "the peer resumed from neither its previous cursor nor the cursor of the last chunk");
    },
  ),
  follow("consumer.ahead", "stores nothing from a stream that NoChanges cancels, if it announces `ahead`", (trial) =>
    announcing(trial, FEATURE.follow, async (known) => {
      const { consumer } = trial;
      if (!known.includes(FEATURE.ahead)) throw new NotTested("the peer does not announce the ahead feature");
      await consumer.answerNothing(await consumer.request());
      const before = await consumer.request();
      if (!before.isWaiting) throw new NotTested("the peer does not send Follow");
      await consumer.supply(before, { ...markerStream(trial).stream, takenBack: true });
      const after = await consumer.request();
      await consumer.answerNothing(after);
      must(seenIn(trial, after) === seenIn(trial, before), "the peer adopted the version vector of a cancelled stream");
      must(isSame(after.cursor, before.cursor), "the peer resumed from the cursor of a cancelled stream");
    }),
  ),
];

/** Announces `feature` only while `use` runs, so that it does not affect later requirements. */
const announcing = async (
  { consumer }: Trial,
  feature: string,
  use: (known: readonly string[]) => Promise<void>,
): Promise<void> => {
  try {
    await use(await consumer.meet(feature));
  } finally {
    await consumer.announce();
  }
};

/**
 * Supplies a stream with one new entry, and checks that the version vector in the peer's next request covers the entry.
 */
const takesMarker = async (trial: Trial, how: OwnStream = {}) => {
  const { stream, seen } = markerStream(trial);
  const pulled = await trial.consumer.pulls({ ...stream, ...how });
  must(
    seenIn(trial, pulled.after) === seen,
    "the version vector in the next request does not cover the completed stream",
  );
  return pulled;
};

/**
 * Builds a stream that contains one new entry written by the runner. Also returns the timestamp that the peer's version
 * vector should reach.
 */
export const markerStream = (
  { runner }: Trial,
  uuid = runner.madeUuid(),
): { readonly stream: OwnStream; readonly seen: number } => {
  const seen = runner.nextMicros();
  const claims = new Map([[runner.server, rowAt(seen, runner.randomBytes)]]);
  return { stream: { servers: [runner.server], records: [markerRecord(uuid, seen)], claims }, seen };
};

export const seenIn = ({ runner }: Trial, { vector }: PullRequest): number => vector.get(runner.server)?.seen ?? 0;

const isSame = (left: Cursor | undefined, right: Cursor | undefined): boolean =>
  left?.server === right?.server && left?.sequence === right?.sequence && left?.commit === right?.commit;
