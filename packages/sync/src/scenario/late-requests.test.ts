// A request reaches its node after the node has rejected one of its transactions, or has asked for a new client ID.
// Each increment is a power of ten, so the counter shows how often each one counts.
import type { SyncRequest } from "@concordat/client/protocol";
import { describe, expect, test } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import { kinds, photoWorld } from "../testing/photo-world.js";
import { ask, type Members, voteFor, votesOn } from "../testing/plain-client.js";

const setUp = async () => {
  const { world, node, id, db, device } = await oneDevice(1);
  await db.sync();
  /** Lets `allows` reject an increment of exactly this amount. */
  const forbid = (amount?: number): void =>
    world.grant("ann", ["north"], {
      allows: ({ after, before }) => Object(after?.attributes).votes - Object(before?.attributes).votes !== amount,
    });
  return {
    world,
    node,
    id,
    db,
    device,
    forbid,
    votes: () => votesOn(node, id),
    vote: (increment: number) => db.kinds.task.modify(id, { votes: { increment } }),
    /** Syncs until the network fails at the first request that matches. */
    syncUntil: async (fails: (request: SyncRequest) => boolean): Promise<void> => {
      device.faultOf = (request) => (fails(request) ? "lose-request" : undefined);
      await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
      device.faultOf = () => undefined;
    },
    /** Delivers every request that the node has answered once more. */
    duplicateAll: async (): Promise<void> => {
      for (const body of device.sent.slice(0, device.heard.length))
        await (await node.post("ann", JSON.parse(body))).text();
    },
    retryAll: async (): Promise<void> => {
      await syncWithin(db, 3);
      for (const item of db.status().rejected) await db.retry(item.id);
      await syncWithin(db, 3);
    },
  };
};

const hasPlaceholder = ({ writes }: SyncRequest): boolean => writes.some(({ operations }) => operations?.length === 0);

describe("a rejection", () => {
  test.each(["nothing", "a restore", "a restart"])("survives a duplicate that follows %s", async (event) => {
    const { duplicateAll, forbid, node, retryAll, syncUntil, vote, votes } = await setUp();
    const restore = await node.backUp();
    forbid(1);
    await vote(1);
    await vote(10);
    await syncUntil(hasPlaceholder);
    forbid();
    if (event === "a restore") await restore();
    if (event === "a restart") await node.restart();

    await duplicateAll();
    expect(await votes()).toBe(0);
    await retryAll();
    expect(await votes()).toBe(11);
  });

  test("whose response was lost does not hold back the earlier resends after a restore", async () => {
    const { db, device, forbid, node, vote, votes } = await setUp();
    const restore = await node.backUp();
    await vote(1);
    await db.sync();
    forbid(10);
    await vote(10);
    device.failNextWrite("lose-response");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    await restore();

    await syncWithin(db, 8);
    expect([await votes(), db.status().rejected]).toMatchObject([1, [{ code: "not_allowed" }]]);
  });

  test("survives a request that the client had given up", async () => {
    const { db, device, forbid, syncUntil, vote, votes, world } = await setUp();
    forbid(1);
    await vote(1);
    device.failNextWrite("delay");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    await syncUntil(hasPlaceholder);
    forbid();

    await world.deliverDelayed();
    expect(await votes()).toBe(0);
  });

  test("is not sent for a transaction that a concurrent copy of the request applies", async () => {
    const { id, node, votes, world } = await setUp();
    let checks = 0;
    world.grant("ann", ["north"], { allows: () => ++checks > 1 });
    const request = { writes: [{ number: 1, nonce: 1, operations: voteFor(id, 1) }] };

    const answers = await Promise.all([ask(node, request), ask(node, request)]);
    expect(answers.map(({ last, rejected }) => rejected ?? last)).toEqual([1, 1]);
    expect(await votes()).toBe(1);
  });

  test("keeps a late request from applying a transaction that the client has withdrawn with it", async () => {
    const { forbid, id, node, votes } = await setUp();
    const { token } = await ask(node, {});
    const writes = [1, 10].map((increment, at) => ({ number: at + 1, nonce: at, operations: voteFor(id, increment) }));
    forbid(1);
    const rejection = await ask(node, { token, writes });
    await ask(node, { token: rejection.token, writes: [{ ...writes[0], operations: [] }] });

    expect(await ask(node, { token, writes })).toMatchObject({ last: 1 });
    expect(await votes()).toBe(0);
  });

  test("whose response was lost is sent again while its reason lasts", async () => {
    const { forbid, id, node } = await setUp();
    const request = { writes: [{ number: 1, nonce: 1, operations: voteFor(id, 1) }] };
    forbid(1);
    await ask(node, request);
    expect(await ask(node, request)).toMatchObject({ last: 0, rejected: { code: "not_allowed" } });
  });

  test("whose response was lost is sent again after its reason has gone, and can be retried", async () => {
    const { db, device, forbid, retryAll, vote, votes } = await setUp();
    forbid(1);
    await vote(1);
    device.failNextWrite("lose-response");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    forbid();

    await db.sync();
    expect([await votes(), db.status().rejected]).toMatchObject([0, [{ code: "not_allowed" }]]);
    await retryAll();
    expect(await votes()).toBe(1);
  });
});

describe("a closed client ID", () => {
  test.each(["nothing", "a restart"])("stays closed for a late request that follows %s", async (event) => {
    const { db, device, forbid, node, retryAll, syncUntil, vote, votes, world } = await setUp();
    forbid(1);
    await vote(1);
    await vote(10);
    device.failNextWrite("delay");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    // Only the placeholder reaches the node before the late request does.
    device.prepare = async (request) =>
      hasPlaceholder(request) ? { ...request, writes: request.writes.slice(0, 1) } : request;
    await syncUntil(({ last }) => last === 1);
    if (event === "a restart") await node.restart();

    await world.deliverDelayed();
    forbid();
    await retryAll();
    expect(await votes()).toBe(11);
  });
});

describe("a transaction that needs a new client ID", () => {
  /** Closes the ID, and lets the node answer the increment 10 with a fork. */
  const setUpFork = async () => {
    const steps = await setUp();
    const { id, node } = steps;
    const placeholder = { number: 1, nonce: 1, operations: [], isRetry: true, mayHaveCounted: true };
    const { token } = await ask(node, { writes: [placeholder] });
    const sale = { number: 2, nonce: 2, operations: voteFor(id, 10) };
    expect(await ask(node, { last: 1, token, writes: [sale] })).toMatchObject({ last: 1, fork: "suspected" });
    const duplicate = { last: 1, token, writes: [sale] };
    const retry = { last: 1, token, writes: [{ ...sale, isRetry: true, mayHaveCounted: false }] };
    return { ...steps, duplicate, retry };
  };

  test("is not applied under the former ID by a late request", async () => {
    const { duplicate, node, votes } = await setUpFork();
    await node.restart();
    expect(await ask(node, duplicate)).toMatchObject({ last: 1, fork: "suspected" });
    expect(await votes()).toBe(0);
  });

  test("is applied under the former ID if the client has lost the fork, because another node may have it", async () => {
    const { node, retry, votes } = await setUpFork();
    expect(await ask(node, retry)).toMatchObject({ last: 2 });
    expect(await votes()).toBe(10);
  });
});

describe("a rejected upload", () => {
  const setUpUpload = async () => {
    const steps = await photoWorld();
    const { id, node, world } = steps;
    const put = async (query: string): Promise<number> => {
      const url = `http://localhost/sync?entry=${id}&file=image&${query}`;
      const body = query.includes("check") ? null : "photo";
      return (await node.handle(new Request(url, { method: "PUT", headers: { "x-session": "ann" }, body }))).status;
    };
    world.grant("ann", ["north"], { allows: () => false });
    expect(await put("nonce=1")).toBe(403);
    world.grant("ann", ["north"]);
    return { ...steps, put };
  };

  test("is not stored by a late request, even after a restart", async () => {
    const { node, onNode, put } = await setUpUpload();
    await node.restart(kinds);
    expect([await put("nonce=1"), await put("nonce=1"), await onNode()]).toEqual([403, 403, undefined]);
  });

  test.each(["nonce=2", "nonce=1&name=corrected.jpg"])("is stored by a retry with %s", async (query) => {
    const { onNode, put } = await setUpUpload();
    expect([await put(query), await onNode()]).toEqual([200, "photo"]);
  });

  test("is judged again if the client has lost the rejection, and therefore checks first", async () => {
    const { onNode, put } = await setUpUpload();
    expect([await put("nonce=1&check="), await put("nonce=1"), await onNode()]).toEqual([200, 200, "photo"]);
  });
});

describe("a handwritten client", () => {
  const setUpRejection = async () => {
    const steps = await setUp();
    const { forbid, id, node } = steps;
    const first = await ask(node, { writes: [{ number: 1, nonce: 1, operations: [] }] });
    const send = (token: string | undefined, increment: number, members: Members = {}) =>
      ask(node, { last: 1, token, writes: [{ number: 2, nonce: 2, operations: voteFor(id, increment), ...members }] });
    forbid(1);
    const rejection = await send(first.token, 1);
    expect(rejection.rejected).toBeDefined();
    forbid();
    const tokens = { "the latest token": rejection.token, "the previous token": first.token, "no token": undefined };
    return { ...steps, send, tokens };
  };

  test.each(["the latest token", "the previous token", "no token"] as const)(
    "corrects a rejected transaction under its number, with %s",
    async (name) => {
      const { send, tokens, votes } = await setUpRejection();
      expect(await send(tokens[name], 10)).toMatchObject({ last: 2 });
      expect(await votes()).toBe(10);
    },
  );

  test.each(["the latest token", "the previous token", "no token"] as const)(
    "repeats a rejected transaction only with a new nonce, with %s",
    async (name) => {
      const { send, tokens } = await setUpRejection();
      expect(await send(tokens[name], 1)).toMatchObject({ last: 1, rejected: { code: "not_allowed" } });
      expect(await send(tokens[name], 1, { nonce: 3 })).toMatchObject({ last: 2 });
    },
  );
});
