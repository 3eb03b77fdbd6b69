// Tests that the requests of one user neither slow down other users' writes nor displace what the node knows of them.
import type { ServerUuid } from "@concordat/replica";
import { internalsOf, type TokenRow, tokenOfRows } from "@concordat/replica/internal";
import { expect, onTestFinished, test, vi } from "vitest";
import { ResendWaits } from "../exactly-once/turns/resend-waits.js";
import { ClientToken } from "../request/client-token.js";
import { oneDevice } from "../testing/one-device.js";
import { ask, voteFor } from "../testing/plain-client.js";
import { SyncWorld } from "../testing/sync-world.js";
import { FailingChecks } from "../write/failing-checks.js";
import { hashedUuid } from "../write/hashed-uuid.js";

/** Returns the writes of servers that do not exist. */
const inventRows = (length: number): TokenRow[] =>
  Array.from({ length }, (_, at) => ({ server: hashedUuid("server", at) as string as ServerUuid, seen: 1 }));

test("a commit does not read the rows of a waiting token", async () => {
  const { node, id } = await oneDevice(1);
  const read = vi.fn(() => 1);
  const rows = inventRows(100).map((row) => Object.defineProperty(row, "seen", { get: read }));
  const leaving = new AbortController();
  const waiting = internalsOf(node.db).waitForRows(rows, { signal: leaving.signal });
  read.mockClear();
  for (const increment of [1, 2, 3]) await node.db.kinds.task.modify(id, { votes: { increment } });
  expect(read).not.toHaveBeenCalled();
  leaving.abort();
  expect(await waiting).toMatchObject({ kind: "timeout", missing: { length: 100 } });
});

test("each token of a request is decoded once", async () => {
  const { node, id } = await oneDevice(1);
  const [floorToken, forgotten, resent, seen] = [1, 2, 3, 4].map((length) => tokenOfRows(inventRows(length)));
  const writes = [2, 3].map((number) => ({
    number,
    nonce: 1,
    isRetry: true,
    token: resent,
    operations: voteFor(id, 1),
  }));
  const request = { last: 1, floor: 2, floorToken, forgottenTokens: [forgotten], writes };
  const { token } = await ask(node, { ...request, token: seen });
  const decode = vi.spyOn(Buffer, "from");
  onTestFinished(() => decode.mockRestore());
  expect(await ask(node, { ...request, token })).toMatchObject({ last: 3 });
  const countCalls = (text: unknown): number => decode.mock.calls.filter(([given]) => given === text).length;
  expect([token, floorToken, forgotten, resent].map(countCalls)).toEqual([1, 1, 1, 1]);
});

test("false claims displace no other user's gap, and every gap is counted", async () => {
  const { world, node } = await oneDevice(1);
  const tills = Array.from({ length: 32 }, (_, at) => `till ${at}`);
  const claims: string[] = Array(40).fill("reader");
  const users = [...claims, ...tills, ...claims, "late till"];
  for (const [at, user] of users.entries()) {
    world.grant(user, ["north"], { writes: [] });
    await (await node.post(user, { client: `${at}`, last: 4, floor: 5, token: tokenOfRows(inventRows(1)) })).text();
  }
  const { losses = [] } = node.db.status();
  const listed = losses.flatMap(({ gaps = [] }) => gaps.map(({ user }) => user));
  expect([...new Set(listed)]).toEqual(["reader", ...tills]);
  expect(losses.at(-1)?.unlistedGaps).toBe(users.length - listed.length);
});

test("invented client IDs displace neither the wait nor the failed checks of another user", () => {
  const [waits, checks] = [
    new ResendWaits(new SyncWorld().clock, { domainUuid: "domain", serverUuid: "node" } as never),
    new FailingChecks(),
  ];
  const [ann, token] = [{ user: "ann", by: "till" }, new ClientToken(tokenOfRows(inventRows(1)))];
  waits.observeBehind(ann, token);
  for (let failure = 0; failure < 4; failure += 1) checks.observeFailure(ann.user, ann.by);
  for (let at = 0; at < 10_000; at += 1) {
    waits.observeBehind({ user: "reader", by: `${at}` }, token);
    checks.observeFailure("reader", `${at}`);
  }
  expect([waits.awaitsAbsent(ann, undefined, undefined), checks.observeFailure(ann.user, ann.by)]).toEqual([
    true,
    true,
  ]);
  expect(waits.awaitsAbsent({ user: "reader", by: "0" }, undefined, undefined)).toBe(false);
});
