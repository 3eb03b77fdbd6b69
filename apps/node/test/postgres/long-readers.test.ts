import { type Channel, channelPair } from "@concordat/protocol";
import { openReplica, type Replica } from "@concordat/replica";
import { memoryStorage, type ReadTurn } from "@concordat/storage";
import { postgresStorage } from "@concordat/storage-postgres";
import { type PostgresServer, startPostgres } from "@concordat/storage-postgres/testing";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";

const server = (await startPostgres({ fsync: false })) as PostgresServer;
afterAll(() => server?.stop());

const HUB = "repl://hub";
const attributes = { area: { index: true } } as const;

const open = async (storage = memoryStorage()): Promise<Replica> => {
  const replica = await openReplica({ storage, attributes, chunk: { entriesMax: 2, bytesMax: 1024 } });
  onTestFinished(() => replica.close());
  return replica;
};

const dial = (supplier: Replica, partners: [string, string], wrap = (channel: Channel) => channel): Channel => {
  const [near, far] = channelPair({ partners });
  void supplier.accept(wrap(far));
  return near;
};

/** Counts the read transactions that are open on the server. */
const countSnapshots = async (): Promise<number> =>
  (
    await server.query(
      "SELECT FROM pg_stat_activity WHERE application_name = 'concordat snapshot' AND xact_start IS NOT NULL",
    )
  ).length;

/** Opens a hub that has one turn for bulk readers, and takes that turn. */
const openWithoutFreeTurn = async (schema: string) => {
  const storage = postgresStorage(`${server.url}?schema=${schema}`, { snapshotsMax: 4 });
  const openStore = storage.openStore.bind(storage);
  let turn: Promise<ReadTurn> | undefined;
  storage.openStore = async (name) => {
    const store = await openStore(name);
    turn ??= store.waitForTurn?.();
    return store;
  };
  return { hub: await open(storage), releaseTurn: async () => (await turn)?.release() };
};

describe.runIf(server !== undefined)("long readers of a hub on PostgreSQL", () => {
  it("sends copies to 40 sites that ask at once, while sales continue", async () => {
    const hub = await open(postgresStorage(`${server.url}?schema=copies`));
    const names = Array.from({ length: 41 }, (_, at) => `s${at}`);
    const never = (): Promise<Channel> => new Promise(() => undefined);
    hub.setPartners(
      names.map((name) => ({
        origin: `repl://${name}`,
        type: "mutual-pull",
        automaticRefresh: false,
        calls: true,
        site: { reads: ["all", name], writes: [name] },
        connect: never,
      })),
    );
    await hub.transact((tx) => Promise.all(Array.from({ length: 20 }, () => tx.create({ area: "all" }))));

    /** Fetches a copy, and asks again if the hub has no turn for it, as a site's link does. */
    const copy = async (name: string, wrap?: (channel: Channel) => Channel): Promise<Replica> => {
      const site = await open();
      const refresh = async (): Promise<string> => {
        let calls = 0;
        // Reject the link's own first connection, so that only the refresh connects.
        const connect = async (): Promise<Channel> =>
          ++calls === 1 ? Promise.reject(new Error("not yet")) : dial(hub, [HUB, `repl://${name}`], wrap);
        site.setPartners([{ origin: HUB, type: "pull", connect, automaticRefresh: false }]);
        return (await site.refresh({ from: HUB }).finally(() => site.setPartners([]))).kind;
      };
      await expect.poll(refresh).toBe("refreshed");
      return site;
    };
    const shop = await copy("s0");
    const sell = async (): Promise<void> => {
      const sale = await shop.create({ area: "s0" });
      await hub.pullFrom(dial(shop, ["repl://s0", HUB]));
      await hub.modify(sale, { isSeen: true });
      await shop.pullFrom(dial(hub, [HUB, "repl://s0"]));
      expect((await shop.get(sale))?.attributes.isSeen).toBe(true);
    };

    // The links deliver the hub's hello, and then nothing until the test has made its sales.
    let resume = (): void => undefined;
    const resumed = new Promise<void>((resolve) => {
      resume = resolve;
    });
    onTestFinished(() => resume());
    const slow = (channel: Channel): Channel => {
      const send = channel.send.bind(channel);
      let frames = 0;
      channel.send = async (frame) => {
        if (++frames > 1) await resumed;
        return send(frame);
      };
      return channel;
    };
    const copies: Promise<Replica>[] = [];
    const snapshotCounts: number[] = [];
    // On a slow machine, the copies would count as stalled, and the waiting sites would borrow further sessions.
    const nowMs = performance.now();
    const stoppedClock = vi.spyOn(performance, "now").mockReturnValue(nowMs);
    onTestFinished(() => stoppedClock.mockRestore());
    // A sale between the requests gives each copy another state, so that the copies cannot share a session.
    for (const name of names.slice(1)) {
      copies.push(copy(name, slow));
      await sell();
      snapshotCounts.push(await countSnapshots());
    }
    stoppedClock.mockRestore();
    // Twelve copies have a turn, and the sale's own snapshot may not have ended yet.
    expect(Math.max(...snapshotCounts)).toBeGreaterThan(1);
    expect(Math.max(...snapshotCounts)).toBeLessThanOrEqual(13);
    resume();
    await sell();
    for (const site of await Promise.all(copies)) expect((await site.list({ limit: 100 })).entries).toHaveLength(20);
    expect((await hub.verify()).problems).toEqual([]);
  });

  it("makes a backup, a verification and a compaction wait for their turn without the write lock", async () => {
    const { hub, releaseTurn } = await openWithoutFreeTurn("turns");
    const backUp = async (signal?: AbortSignal): Promise<void> => {
      for await (const _ of hub.backup(signal && { signal }));
    };
    const cancel = new AbortController();
    const cancelled = backUp(cancel.signal).catch((error) => error);
    let ended = 0;
    const readers = [backUp(), hub.verify(), hub.compact()].map((reader) => reader.finally(() => ended++));
    for (let sale = 0; sale < 20; sale++) await hub.create({ area: "all" });
    cancel.abort(new Error("cancelled"));
    expect(await cancelled).toBe(cancel.signal.reason);
    expect(ended).toBe(0);
    await releaseTurn();
    expect(await Promise.all(readers)).toMatchObject([undefined, { problems: [] }, { kind: "compacted" }]);
  });

  it("lets a transaction read all entries without a turn", async () => {
    const { hub } = await openWithoutFreeTurn("inside");
    const sale = await hub.create({ area: "all" });
    const uuids: string[] = [];
    await hub.transact(async () => {
      for await (const { uuid } of hub.entries()) uuids.push(uuid);
    });
    expect(uuids).toEqual([sale]);
  });

  it("rejects a verification inside a transaction without waiting for a turn", async () => {
    const { hub } = await openWithoutFreeTurn("nested");
    const verify = async (): Promise<unknown> => await hub.verify();
    await expect(hub.transact(verify)).rejects.toThrow("Cannot call the replica inside a transaction");
  });
});
