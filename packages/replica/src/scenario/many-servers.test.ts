import type { DomainUuid, ServerUuid } from "@concordat/crdt";
import { channelPair, DEFAULT_LIMITS, exchangeHello, openConversation, PROTOCOL_MINOR } from "@concordat/protocol";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { becomes, eventually } from "../testing/links.js";
import { addGoneServers } from "../testing/many-servers.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  partner,
  pullOnce,
  refreshFrom,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

/** This number exceeds the row limit for sending a complete version vector. */
const GONE = 2_500;

let a: TestNode;
let b: TestNode;

beforeEach(async () => {
  a = await testNode("a");
  b = await testNode("b");
  await createEntries(a, 3);
});

afterEach(() => closeAll([a, b]));

describe("a domain that has had thousands of servers", () => {
  beforeEach(() => addGoneServers(a, GONE));

  test("a domain with thousands of former servers can refresh a new node and replicate with it", async () => {
    expect(await refreshFrom(b, a)).toMatchObject({ kind: "refreshed" });
    a.replica.setPartners([partner(a, b)]);
    b.replica.setPartners([partner(b, a)]);
    await becomes(a, b, "in-sync");
    await becomes(b, a, "in-sync");
    const [there] = await createEntries(a, 1);
    const [here] = await createEntries(b, 1);
    await eventually(async () => {
      expect(await b.replica.getMany([there as NonNullable<typeof there>])).not.toContain(undefined);
      expect(await a.replica.getMany([here as NonNullable<typeof here>])).not.toContain(undefined);
    });
    await expectConverged([a, b]);
  });

  test("a pull sends only the changed rows of the version vector and the server table", async () => {
    await refreshFrom(b, a);
    await pullOnce(b, a);
    await createEntries(a, 1);
    const channel = dial(b, a);
    expect(await b.replica.pullFrom(channel)).toMatchObject({ kind: "applied" });
    // Each row is 48 bytes, so these limits are enough for the changed rows but not for all 2,500.
    expect(channel.traffic.bytesReceived).toBeLessThan(3_000);
    expect(channel.traffic.bytesSent).toBeLessThan(3_000);
  });

  test("a consumer can pull even if it is missing more version vector rows than fit into one request", async () => {
    await refreshFrom(b, a);
    await addGoneServers(b, 2 * GONE);
    await createEntries(b, 1);
    await pullOnce(a, b);
    await pullOnce(b, a);
    expect(a.replica.ruv().size).toBe(b.replica.ruv().size);
    await expectConverged([a, b]);
  });

  test("a peer without vector-pages is rejected with a suggested remedy if the domain has more servers than it supports", async () => {
    const [near, far] = channelPair({ partners: ["repl://a", "repl://old"] });
    void a.replica.accept(far);
    const conversation = openConversation(near, { role: "consumer", limits: DEFAULT_LIMITS });
    const { domainUuid } = a.replica;
    await exchangeHello(conversation, {
      type: "hello",
      minor: PROTOCOL_MINOR,
      software: "small peer",
      domainUuid: domainUuid as DomainUuid,
      serverUuid: "00000000-0000-4000-8000-000000000001" as ServerUuid,
      clockMicros: a.clock.micros,
      features: ["digest", "crc32"],
      limits: DEFAULT_LIMITS,
    });
    await conversation.send({ type: "refresh", cursor: undefined });
    await expect(conversation.receive()).rejects.toThrow(/2501 servers, but small peer supports only 1000/);
  });
});

test("a consistency token stays short, no matter how many servers the domain has had", async () => {
  await createEntries(a, 1);
  const { length } = a.replica.token();
  await addGoneServers(a, GONE);
  await createEntries(a, 1);
  expect(a.replica.token()).toHaveLength(length);
  await refreshFrom(b, a);
  expect(await b.replica.waitFor(a.replica.token())).toEqual({ kind: "seen" });
});
