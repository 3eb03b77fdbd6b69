import { setImmediate } from "node:timers/promises";
import type { Channel } from "@concordat/protocol";
import { faultyStorage, memoryStorage } from "@concordat/storage";
import { afterEach, expect, test } from "vitest";
import type { LinkState, PartnerOptions } from "../../index.js";
import { becomes, eventually, refused, statusOf } from "../../testing/links.js";
import {
  closeAll,
  createEntries,
  dial,
  partner,
  refreshFrom,
  type TestNode,
  testNode,
} from "../../testing/test-topology.js";
import { held, tampered } from "../../testing/wire.js";

/** A node and its partner, with a persistent replication problem. */
interface Troubled {
  readonly node: TestNode;
  readonly other: TestNode;
  readonly options?: Partial<PartnerOptions>;
  /** Damages the connection. */
  readonly spoil?: (channel: Channel) => Channel;
  readonly cure: () => unknown;
  /** The only status message that may appear while the problem lasts. */
  readonly sentence?: string;
}

const nodes: TestNode[] = [];
afterEach(() => closeAll(nodes.splice(0)));

const opened = async (...args: Parameters<typeof testNode>): Promise<TestNode> => {
  const node = await testNode(...args);
  nodes.push(node);
  return node;
};

const copies = async (...args: Parameters<typeof testNode>): Promise<{ node: TestNode; other: TestNode }> => {
  const [other, node] = [await opened("other"), await opened(...args)];
  await createEntries(other, 2);
  await refreshFrom(node, other);
  return { node, other };
};

const HOUR_MS = 3_600_000;

const TROUBLES: Partial<Record<LinkState, readonly (() => Promise<Troubled>)[]>> = {
  unreachable: [
    async () => {
      const { node, other } = await copies("node");
      let connect = refused;
      const cure = () => {
        connect = async () => dial(node, other);
      };
      return { node, other, options: { connect: () => connect() }, cure };
    },
  ],
  "domain-mismatch": [
    // The partner has lost its disk, so an automatic refresh is rejected.
    async () => {
      const { node } = await copies("node");
      const other = await opened("successor");
      await createEntries(other, 5);
      const cure = () => refreshFrom(other, node, { keepLocalChanges: true });
      const sentence = "repl://successor now has a different database, so this node keeps its own data.";
      return { node, other, options: { automaticRefresh: true }, cure, sentence };
    },
    // An automatic refresh is rejected after the copy has arrived.
    async () => {
      const [node, other] = [await opened("node"), await opened("other")];
      await createEntries(node, 1);
      await createEntries(other, 5);
      const cure = () => node.replica.refresh({ discardLocalChanges: true });
      return { node, other, options: { automaticRefresh: true }, cure };
    },
  ],
  "clock-skew": [
    // In this case, changes still arrive despite the problem.
    async () => {
      const both = await copies("node");
      both.node.clock.micros += HOUR_MS * 1_000;
      const cure = () => {
        both.node.clock.micros -= HOUR_MS * 1_000;
      };
      return { ...both, cure };
    },
  ],
  "protocol-error": [
    async () => {
      let isSpoilt = true;
      const spoil = (channel: Channel) =>
        tampered(channel, (message) =>
          message.type === "end" && isSpoilt ? { ...message, digest: new Uint8Array(32) } : message,
        );
      return {
        ...(await copies("node")),
        spoil,
        cure: () => {
          isSpoilt = false;
        },
      };
    },
  ],
  "storage-full": [
    async () => {
      let [room, roomEachTime] = [Number.POSITIVE_INFINITY, 1];
      const storage = faultyStorage(memoryStorage(), ({ operation }) => {
        if (operation !== "commit") return undefined;
        room -= 1;
        return room < 0 ? { kind: "error", code: "store_full" } : undefined;
      });
      const both = await copies("node", { storage });
      const spoil = (channel: Channel) => {
        room = roomEachTime;
        return channel;
      };
      const cure = () => {
        roomEachTime = Number.POSITIVE_INFINITY;
      };
      return { ...both, spoil, cure };
    },
  ],
};

const cases = Object.entries(TROUBLES).flatMap(([state, plants]) =>
  plants.map((plant, index) => [`${state}, ${index + 1}`, state as LinkState, plant] as const),
);

test.each(cases)(
  "a link continues to report a problem during retries until the problem is fixed: %s",
  async (_, state, plant) => {
    const { node, other, options, spoil = (channel) => channel, cure, sentence } = await plant();
    const [seen, says] = [new Set<string>(), new Set<string>()];
    let tries = 0;
    const see = async (): Promise<void> => {
      await setImmediate();
      seen.add(statusOf(node).state);
      says.add(statusOf(node).message);
    };
    const watched = (channel: Channel): Channel => held(spoil(channel), see);
    const connect = async (signal: AbortSignal): Promise<Channel> => {
      tries += 1;
      await see();
      return watched(await (options?.connect?.(signal) ?? dial(node, other)));
    };
    const tryAgain = async (): Promise<void> => {
      const before = tries;
      await eventually(() => {
        node.replica.pullNow();
        expect(tries).toBeGreaterThan(before);
      });
    };
    const isSettled = () => expect(statusOf(node).connected).toBe(false);
    await createEntries(other, 7, "first");
    node.replica.setPartners([partner(node, other, { ...options, connect })]);
    await becomes(node, other, state);
    await eventually(isSettled);
    for (let round = 1; round <= 4; round += 1) {
      if (round === 2) for (const one of [seen, says]) one.clear();
      await createEntries(other, 7, `of round ${round}`);
      await tryAgain();
      await eventually(isSettled);
      await see();
    }
    expect([...seen]).toEqual([state]);
    if (sentence) expect([...says]).toEqual([sentence]);

    // Fix the problem during an attempt, to check that the link still recovers.
    await tryAgain();
    const cured = await cure();
    if (cured) expect(cured).toMatchObject({ kind: "refreshed" });
    await eventually(() => {
      node.replica.pullNow();
      expect(statusOf(node).state).toBe("in-sync");
    });
  },
);
