import { markerStream } from "../consumer/pull-requirements.js";
import { expectType, message, pullMessage, rowAt, TYPE } from "../message.js";
import type { Item } from "../message-pack.js";
import { liveRecord, markerRecord, registerRecord } from "../own-record.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { catchUp, expectFollow } from "../supplier/answer-requirements.js";
import { withAsking } from "../trial.js";
import { must } from "../violation.js";

const stream = requirementsOf("both", "7.3 The stream");
const waiting = requirementsOf("both", "7.5 Waiting for changes");
const follow = requirementsOf("both", "13.5 Follow");
const consuming = requirementsOf("both", "7.4 The consumer's part");

const LARGE_BYTES = 40 * 1024;
const LARGE_COUNT = 3;

/** Requirements that check that the peer relays the changes that it has pulled. */
export const relayRequirements: readonly Requirement[] = [
  stream(
    "relay.entries",
    "supplies the changes that it has pulled, regardless of which server wrote them",
    async (trial) => {
      const { runner, consumer } = trial;
      const first = runner.uuid();
      const second = runner.uuid();
      const uuid = runner.madeUuid();
      const ts = runner.nextMicros();
      const large = Array.from({ length: LARGE_COUNT }, () =>
        registerRecord(runner.madeUuid(), ts, "large", new Uint8Array(LARGE_BYTES)),
      );
      await consumer.pulls({
        servers: [first, second],
        records: [tagsRecord(uuid, ts), ...large],
        claims: new Map([
          [first, rowAt(ts, runner.randomBytes)],
          [second, rowAt(ts + 1, runner.randomBytes)],
        ]),
      });
      const { records, rows } = await trial.refreshedAgain();
      must(records.has(uuid), "the peer did not supply an entry that it had pulled");
      for (const server of [first, second])
        must(rows.has(server), "the peer's version vector lacks a server whose changes it had pulled");
      trial.olderChange = { uuid, server: first };
    },
  ),
  waiting(
    "subscribe.changed",
    "answers Subscribe with Changed when it has a new change, and then supplies it",
    async (trial) => {
      const uuid = trial.runner.madeUuid();
      await withAsking(trial, async (asking) => {
        const rows = await catchUp(trial, asking);
        await asking.say(message(TYPE.subscribe));
        await trial.consumer.pulls(markerStream(trial, uuid).stream);
        expectType(await asking.receive("Changed"), TYPE.changed, "Subscribe followed by a change");
        const stream = await asking.stream(pullMessage({ domain: asking.hello.domain, rows }));
        must(stream.records.has(uuid), "the peer sent Changed, but did not supply the changed entry");
      });
      trial.forget();
    },
  ),
  follow(
    "follow.changed",
    "answers Follow with Changed or a stream when it has a new change, if it announces `follow`",
    async (trial) => {
      const uuid = trial.runner.madeUuid();
      await withAsking(trial, async (asking) => {
        expectFollow(asking);
        const request = { domain: asking.hello.domain, rows: await catchUp(trial, asking) };
        await asking.say(pullMessage({ ...request, type: TYPE.follow }));
        await trial.consumer.pulls(markerStream(trial, uuid).stream);
        const said = await asking.receive("Changed or Begin");
        const isAnnounced = said?.type === TYPE.changed;
        const stream = await (isAnnounced ? asking.stream(pullMessage(request)) : asking.rest(said));
        must(stream.records.has(uuid), "the peer did not supply the changed entry");
      });
      trial.forget();
    },
  ),
  consuming(
    "consumer.resumes",
    "has every entry of an interrupted stream once it has resumed from its cursor",
    async (trial) => {
      const { consumer, runner } = trial;
      const request = await consumer.incrementalRequest();
      const first = runner.madeUuid();
      const uuids = [first, runner.madeUuid(), runner.madeUuid()];
      const { stream, seen } = markerStream(trial, first);
      const records = uuids.map((uuid) => markerRecord(uuid, seen));
      const last = await consumer.supply(request, { ...stream, records, chunkPerRecord: true, cut: true });
      const resumed = await consumer.request();
      const missingCount = last.sequence - (resumed.cursor?.server === last.server ? resumed.cursor.sequence : 0);
      await consumer.supply(resumed, { ...stream, records: missingCount > 0 ? records.slice(-missingCount) : [] });
      await consumer.answerNothing(await consumer.request());
      const stored = (await trial.refreshedAgain()).records;
      const lost = uuids.findIndex((uuid) => !stored.has(uuid));
      must(lost < 0, `the peer lost the entry in chunk ${lost + 1} of ${uuids.length}`);
    },
  ),
  consuming("consumer.applies-nothing-refused", "stores no entries from the chunks that it rejected", async (trial) => {
    const { records } = await trial.refreshed();
    const held = [...trial.runner.refused].filter((uuid) => records.has(uuid));
    must(held.length === 0, `the peer stores ${held.length} entries from chunks that it rejected`);
  }),
];

/** Builds a record whose set contains one element from each of two servers. The second server's element is newer. */
const tagsRecord = (uuid: string, ts: number): Item =>
  liveRecord(uuid, ts, "tags", { set: ["a", "b"].map((element, server) => [[server, ts + server], true, element]) });
