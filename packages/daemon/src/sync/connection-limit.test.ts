import { once } from "node:events";
import type { Socket } from "node:net";
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { ConnectionLimit } from "./connection-limit.js";

let remotePort = 0;

const connect = (limit: ConnectionLimit, user?: string): Socket => {
  remotePort += 1;
  const socket = Object.assign(new PassThrough(), { remotePort }) as unknown as Socket;
  limit.add(socket);
  if (user) limit.trust(socket, user);
  return socket;
};

const flood = (limit: ConnectionLimit, user?: string): Socket[] =>
  Array.from({ length: 200 }, () => connect(limit, user));

const countOpen = (sockets: readonly Socket[]): number => sockets.filter(({ destroyed }) => !destroyed).length;

test("one user protects at most 100 connections, and all users leave a tenth of the places free", async () => {
  const limit = new ConnectionLimit(200, () => undefined);
  const first = connect(limit, "ann");
  const [ofAnn, ofBob] = [flood(limit, "ann"), flood(limit, "bob")];
  await once(first.destroy(), "close");
  expect([ofAnn, ofBob, flood(limit, "ann"), flood(limit)].map(countOpen)).toEqual([99, 80, 1, 20]);
});

test("a connection is protected for ten minutes after its last valid token", () => {
  let nowMs = 0;
  const limit = new ConnectionLimit(
    100,
    () => undefined,
    () => nowMs,
  );
  const [active, disabled] = [connect(limit, "ann"), connect(limit, "bob")];
  nowMs = 600_000;
  limit.trust(active, "ann");
  flood(limit);
  expect([active.destroyed, disabled.destroyed]).toEqual([false, true]);
});

test("at most 2,000 connections have no token", () => {
  const limit = new ConnectionLimit(10_000, () => undefined);
  const [oldest] = Array.from({ length: 2_001 }, () => connect(limit));
  expect([limit.count, oldest?.destroyed]).toEqual([2_000, true]);
});
