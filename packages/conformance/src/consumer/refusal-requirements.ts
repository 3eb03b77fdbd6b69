import entryVectors from "@concordat/protocol/vectors/entries.json" with { type: "json" };
import messageVectors from "@concordat/protocol/vectors/messages.json" with { type: "json" };
import { hexToBytes } from "@noble/hashes/utils.js";
import { rowAt } from "../message.js";
import { Encoded } from "../message-pack.js";
import type { OwnStream } from "../met-consumer.js";
import { markerRecord, registerRecord } from "../own-record.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import type { Trial } from "../trial.js";
import { violation } from "../violation.js";
import { markerStream } from "./pull-requirements.js";

const consuming = requirementsOf("consumer", "7.4 The consumer's part");
const records = requirementsOf("consumer", "5. Entry records");
const messages = requirementsOf("consumer", "6. Messages");

const FUTURE_MICROS = 3_600_000_000;

/** Requirements that check that the peer rejects invalid streams. Each stream contains one error. */
export const refusalRequirements: readonly Requirement[] = [
  lies("consumer.count", "rejects a stream whose End has the wrong record count", "stream_digest", {
    "a record count that is one too high": ({ records = [] }) => ({ count: records.length + 1 }),
  }),
  lies("consumer.digest", "rejects a stream whose End has the wrong digest", "stream_digest", {
    "a digest of zeros": () => ({ digest: new Uint8Array(32) }),
  }),
  lies(
    "consumer.end-cursor",
    "rejects a stream whose End cursor differs from the head announced in Begin",
    "stream_digest",
    {
      "an End cursor beyond the head": (_, trial) => ({ endSequence: 2 ** 40 + trial.runner.nextMicros() }),
    },
  ),
  lies(
    "consumer.cursors",
    "rejects a chunk whose cursor belongs to another server, is beyond the head or does not advance",
    "shape",
    {
      "a cursor from another server": (_, { runner }) => ({
        chunkCursor: { server: runner.uuid(), sequence: 1, commit: "00".repeat(8) },
      }),
      "a cursor beyond the head": (_, { runner }) => ({
        chunkCursor: { server: runner.server, sequence: 2 ** 50, commit: "00".repeat(8) },
      }),
      "a chunk whose cursor does not advance": () => ({ repeated: true }),
    },
  ),
  lies("consumer.domain", "rejects a stream from another domain with `false_claim`", "false_claim", {
    "a Begin with another domain": (_, { runner }) => ({ domain: runner.uuid() }),
  }),
  consuming(
    "consumer.false-claims",
    "rejects a stream that contradicts the request or itself with `false_claim`",
    async (trial) => {
      const { consumer, runner } = trial;
      const ts = runner.nextMicros();
      const row = rowAt(ts, runner.randomBytes);
      const cases: Readonly<Record<string, OwnStream>> = {
        "a refresh in reply to Incremental": { lie: { kind: "refresh" } },
        "a row whose purged exceeds seen": { claims: new Map([[runner.uuid(), { ...row, purged: ts + 1 }]]) },
        "a row whose lineageAt exceeds seen": { claims: new Map([[runner.uuid(), { ...row, at: ts + 1 }]]) },
        "a record whose UUID is not derived from conflictOf": {
          records: [registerRecord(runner.refusedUuid(), ts, "title", "misplaced", runner.refusedUuid())],
        },
      };
      for (const [what, wrong] of Object.entries(cases))
        await consumer.refuses({ ...markerStream(trial).stream, ...wrong }, what, "false_claim");
    },
  ),
  records("consumer.records", "rejects a chunk with `shape` if a record is not canonically encoded", async (trial) => {
    for (const name of RECORDS) {
      const vector = entryVectors.vectors.find((one) => one.name === name);
      if (vector === undefined) violation(`the test vector ${name} does not exist`);
      const uuid = trial.runner.refusedUuid();
      const record = new Encoded(hexToBytes(vector.hex.replace(entryUuid, uuid)));
      const { stream } = markerStream(trial, trial.runner.refusedUuid());
      const servers = [trial.runner.server, trial.runner.uuid(), trial.runner.uuid()].sort();
      const [lowest = "", middle = "", highest = ""] = servers;
      // Some test vectors are invalid only if the servers are in this order.
      const wrong = { ...stream, servers: [middle, lowest, highest], records: [...(stream.records ?? []), record] };
      await trial.consumer.refuses(wrong, `${name} (${vector.meaning})`, "shape");
    }
  }),
  messages("consumer.messages", "rejects malformed and unknown replies with the correct error code", async (trial) => {
    for (const name of REPLIES) {
      const vector = messageVectors.vectors.find((one) => one.name === name && one.direction === "reply");
      if (vector?.error === undefined) violation(`the test vector ${name} does not exist`);
      const { stream } = markerStream(trial, trial.runner.refusedUuid());
      await trial.consumer.refuses({ ...stream, lie: { payloads: [hexToBytes(vector.hex)] } }, name, vector.error);
    }
  }),
  records(
    "consumer.clock-skew",
    "rejects changes and version vectors that are too far in the future with `clock_skew`",
    async (trial) => {
      const { runner, consumer } = trial;
      const future = runner.now() + FUTURE_MICROS;
      const { stream } = markerStream(trial);
      const records = [markerRecord(runner.madeUuid(), future)];
      await consumer.refuses({ ...stream, records }, "a change one hour in the future", "clock_skew");
      const claims = new Map([[runner.server, rowAt(future, runner.randomBytes)]]);
      await consumer.refuses({ claims }, "a version vector one hour in the future", "clock_skew");
    },
  ),
];

/** Defines a requirement in which each test case sends a stream with one entry and one deliberate error. */
function lies(
  id: string,
  sentence: string,
  code: string,
  cases: Readonly<Record<string, (stream: OwnStream, trial: Trial) => NonNullable<OwnStream["lie"]>>>,
): Requirement {
  return consuming(id, sentence, async (trial) => {
    for (const [what, lie] of Object.entries(cases)) {
      const { stream } = markerStream(trial);
      await trial.consumer.refuses({ ...stream, lie: lie(stream, trial) }, what, code);
    }
  });
}

/** The entry UUID that the test vectors use. */
const entryUuid = "0190c1a23b4c7d5e8f60718293a4b5c6";

const RECORDS = [
  "names-descending",
  "elements-descending",
  "counter-by-index",
  "value-not-canonical",
  "value-nil",
  "extension",
];

const REPLIES = ["begin-kind-unknown", "server-twice", "wrong-direction-back", "domain-mismatch-cut", "unknown-reason"];
