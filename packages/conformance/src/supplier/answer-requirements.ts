import { bytesToHex } from "@noble/hashes/utils.js";
import type { Asking } from "../asking.js";
import {
  expectType,
  FEATURE,
  fieldsOf,
  message,
  nameOfType,
  pullMessage,
  type ReceivedMessage,
  TYPE,
  type Vector,
  type VectorRow,
} from "../message.js";
import { hexOfLength, textOf } from "../message-pack.js";
import { vectorDigest } from "../met-consumer.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { type Trial, withAsking } from "../trial.js";
import { must, NotTested, violation } from "../violation.js";

const decision = requirementsOf("supplier", "7.1 The supplier's decision");
const vector = requirementsOf("supplier", "7.2 The vector of a request");
const waiting = requirementsOf("supplier", "7.5 Waiting for changes");
const follow = requirementsOf("supplier", "13.5 Follow");

/** Requirements for the replies to `Incremental`, `Subscribe` and `Follow`. */
export const answerRequirements: readonly Requirement[] = [
  decision(
    "incremental.domain-mismatch",
    "answers a request for another domain with DomainMismatch and its own domain",
    (trial) =>
      withAsking(trial, async (asking) => {
        const { rows } = await trial.refreshed();
        const said = await asking.ask(pullMessage({ domain: trial.runner.uuid(), rows }));
        const [domain] = fieldsOf(expectType(said, TYPE.domainMismatch, "a request for another domain"), 1);
        must(
          hexOfLength(domain, 16, "the domain") === asking.hello.domain,
          "the domain in DomainMismatch differs from the domain in Hello",
        );
      }),
  ),
  decision(
    "incremental.no-changes",
    "answers NoChanges if the consumer has seen everything, possibly after one empty stream",
    (trial) => withAsking(trial, async (asking) => void (await catchUp(trial, asking))),
  ),
  decision(
    "incremental.from-nothing",
    "supplies everything to a consumer that has seen nothing, or sends RefreshRequired if it has purged",
    (trial) =>
      withAsking(trial, async (asking) => {
        const { count, rows } = await trial.refreshed();
        const said = await asking.ask(pullMessage({ domain: asking.hello.domain, rows: new Map() }));
        if ([...rows.values()].some(({ purged }) => purged > 0)) {
          expectType(said, TYPE.refreshRequired, "an empty version vector");
          return;
        }
        if (said?.type === TYPE.noChanges && rows.size === 0) return;
        const stream = await asking.rest(said);
        must(stream.kind === "incremental", `the peer answered Incremental with a stream of type ${stream.kind}`);
        must(stream.count === count, `the stream has ${stream.count} records, but a refresh has ${count}`);
      }),
  ),
  decision(
    "incremental.supplier-lags",
    "answers Unwilling (supplier-lags) if the consumer has purged changes that the peer has not seen",
    (trial) =>
      withAsking(trial, async (asking) => {
        const { rows } = await trial.refreshed();
        const strange: [string, VectorRow] = [trial.runner.uuid(), row({ seen: 5, purged: 5 })];
        const said = await asking.ask(pullMessage({ domain: asking.hello.domain, rows: new Map([...rows, strange]) }));
        expectUnwilling(said, "supplier-lags", "a version vector with purged changes that the peer lacks");
      }),
  ),
  decision(
    "incremental.no-overlap",
    "answers Unwilling (no-overlap) if the two version vectors have no server in common",
    (trial) =>
      withAsking(trial, async (asking) => {
        const { rows } = await trial.refreshed();
        const seen = [...rows.values()].filter((one) => one.seen > 0);
        if (seen.length === 0) throw new NotTested("the peer has not seen any changes yet");
        if (seen.some(({ purged }) => purged > 0))
          throw new NotTested("the peer has purged changes, so it treats an unrelated consumer as lagging");
        const strange = new Map([[trial.runner.uuid(), row({ seen: 5 })]]);
        const said = await asking.ask(pullMessage({ domain: asking.hello.domain, rows: strange }));
        expectUnwilling(said, "no-overlap", "a version vector from another cluster");
      }),
  ),
  decision(
    "incremental.refresh-required",
    "answers RefreshRequired if the consumer has not seen changes that the peer has purged",
    (trial) =>
      withAsking(trial, async (asking) => {
        const { rows } = await trial.refreshed();
        const purged = [...rows].filter(([, one]) => one.purged > 0).map(([server]) => server);
        if (purged.length === 0) throw new NotTested("the peer has not purged any changes yet");
        const behind = new Map([...rows].filter(([server]) => !purged.includes(server)));
        const said = await asking.ask(pullMessage({ domain: asking.hello.domain, rows: behind }));
        expectType(said, TYPE.refreshRequired, "a version vector that lacks purged changes");
      }),
  ),
  vector(
    "vector.digest",
    "accepts a digest instead of unchanged version vector rows, and rejects a wrong digest with `shape`",
    (trial) =>
      withAsking(trial, async (asking) => {
        const rows = await catchUp(trial, asking);
        const { domain } = asking.hello;
        const none = new Map();
        const said = await asking.ask(pullMessage({ domain, rows: none, digest: vectorDigest(rows) }));
        expectType(said, TYPE.noChanges, "the digest of the previous version vector");
        const wrong = bytesToHex(trial.runner.randomBytes(32));
        await asking.say(pullMessage({ domain, rows: none, digest: wrong }));
        await asking.expectRefusal("the digest of a different version vector", "shape");
      }),
  ),
  vector(
    "vector.changed-rows",
    "applies the changed rows of each request to the vector of the previous request",
    (trial) =>
      withAsking(trial, async (asking) => {
        const { domain } = asking.hello;
        const initial = await catchUp(trial, asking);
        const pull = async (rows: Vector, whole?: Vector): Promise<void> => {
          const reply = await asking.ask(pullMessage({ domain, rows, ...(whole && { digest: vectorDigest(whole) }) }));
          if (reply?.type === TYPE.begin) await asking.rest(reply);
          else expectType(reply, TYPE.noChanges, "the changed rows of a version vector");
        };
        let whole = initial;
        for (const server of [trial.runner.uuid(), trial.runner.uuid()]) {
          const changed = new Map([[server, row({ seen: 5 })]]);
          whole = new Map([...whole, ...changed]);
          await pull(changed, whole);
        }
        // A complete vector discards the added rows.
        await pull(initial);
        await pull(new Map(), initial);
      }),
  ),
  vector("vector.starts-over", "accepts a complete version vector in any request", (trial) =>
    withAsking(trial, async (asking) => {
      const rows = await catchUp(trial, asking);
      const said = await asking.ask(pullMessage({ domain: asking.hello.domain, rows }));
      expectType(said, TYPE.noChanges, "a repeated version vector");
    }),
  ),
  waiting("subscribe.waits", "does not answer Subscribe with Changed until there is a new change", (trial) =>
    withAsking(trial, async (asking) => {
      await catchUp(trial, asking);
      await asking.say(message(TYPE.subscribe));
      const said = await asking.listen(QUIET_MS).catch(() => undefined);
      must(said === undefined || said.type !== TYPE.changed, "the peer sent Changed although nothing had changed");
    }),
  ),
  follow(
    "follow.at-once",
    "answers Follow like Incremental when it has changes to supply, if it announces `follow`",
    (trial) =>
      withAsking(trial, async (asking) => {
        expectFollow(asking);
        const { count } = await trial.refreshed();
        if (count === 0) throw new NotTested("the peer has no entries yet");
        const said = await asking.ask(pullMessage({ type: TYPE.follow, domain: asking.hello.domain, rows: new Map() }));
        if (said?.type === TYPE.refreshRequired) return;
        const stream = await asking.rest(said);
        must(stream.count === count, `the stream has ${stream.count} records, but a refresh has ${count}`);
      }),
  ),
  follow(
    "follow.waits",
    "does not answer Follow immediately if there is no new change, if it announces `follow`",
    (trial) =>
      withAsking(trial, async (asking) => {
        expectFollow(asking);
        const rows = await catchUp(trial, asking);
        await asking.say(pullMessage({ type: TYPE.follow, domain: asking.hello.domain, rows }));
        const said = await asking.listen(QUIET_MS).catch(() => undefined);
        must(said === undefined, "the peer replied although nothing had changed");
      }),
  ),
];

/** Throws `NotTested` unless the peer announces the `follow` feature. */
export const expectFollow = ({ hello }: Asking): void => {
  if (!hello.features.includes(FEATURE.follow)) throw new NotTested("the peer does not announce the follow feature");
};

/** This wait is long enough to receive a message that the peer sends immediately. */
const QUIET_MS = 300;

/** Pulls until the peer replies with `NoChanges`, and returns the version vector of the last request. */
export const catchUp = async (trial: Trial, asking: Asking): Promise<Vector> => {
  let { rows } = await trial.refreshed();
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    const said = await asking.ask(pullMessage({ domain: asking.hello.domain, rows }));
    if (said?.type === TYPE.noChanges) return rows;
    if (said?.type !== TYPE.begin)
      violation(
        `given its own version vector, the peer ${said ? `replied with ${nameOfType(said.type)}` : "closed the connection"}`,
      );
    const stream = await asking.rest(said);
    rows = new Map([...rows, ...stream.rows]);
  }
  throw new NotTested("the peer is receiving writes faster than the runner can pull them");
};

const ROUNDS_MAX = 5;

const row = ({ seen, purged = 0 }: { seen: number; purged?: number }): VectorRow => ({
  seen,
  purged,
  at: seen,
  hash: "0123456789abcdef",
});

const expectUnwilling = (said: ReceivedMessage | undefined, reason: string, after: string): void => {
  const told = textOf(fieldsOf(expectType(said, TYPE.unwilling, after), 2)[1], "the reason", 255);
  must(told === reason, `${after}: expected Unwilling with the reason ${reason}, but got ${told}`);
};
