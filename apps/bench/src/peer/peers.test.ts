import { expect, it } from "vitest";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";
import { LoroPeer } from "./loro.js";
import type { Peer } from "./peer.js";
import { openPouchdb } from "./pouchdb.js";
import { YjsPeer } from "./yjs.js";

const PEERS: Readonly<Record<string, () => Promise<Peer>>> = {
  Loro: async () => new LoroPeer() as Peer,
  Yjs: async () => new YjsPeer() as Peer,
  PouchDB: async () => (await openPouchdb()) as Peer,
};
const ENTRIES = 50;

it.each(Object.entries(PEERS))("two %s replicas converge after each workload", async (name, open) => {
  const left = await open();
  const right = await open();
  await left.fill(ENTRIES);
  await right.take(left.offer(undefined), true);
  expect(await contentOf(right)).toEqual(await contentOf(left));

  await left.change({ from: 10, count: 20, attribute: "city", value: "left" });
  await right.take(left.offer(right.seen()), false);
  expect(await contentOf(right)).toEqual(await contentOf(left));

  await left.change({ from: 10, count: 20, attribute: "city", value: "once more left" });
  await right.change({ from: 20, count: 20, attribute: "phone", value: "right" });
  const toLeft = right.offer(left.seen());
  const toRight = left.offer(right.seen());
  await left.take(toLeft, false);
  await right.take(toRight, false);
  const merged = await contentOf(left);
  expect(await contentOf(right)).toEqual(merged);
  if (name !== "PouchDB")
    expect(merged.get(sampleUuid(20))).toEqual({
      ...sampleAttributes(20),
      city: "once more left 10",
      phone: "right 0",
    });
  await left.end?.();
  await right.end?.();
});

const contentOf = async (peer: Peer) => new Map(await peer.entries());
