import { type Channel, channelPair, type HelloCertificates } from "@concordat/protocol";
import { expect, test } from "vitest";
import type { HelloHeard } from "../../index.js";
import { Gate } from "../../testing/gate.js";
import { becomes, eventually, link, usePairOfCopies } from "../../testing/links.js";
import { originOf, partner, pullOnce, restart, type TestNode } from "../../testing/test-topology.js";
import { wrapped } from "../../testing/wire.js";

let a: TestNode;
let b: TestNode;

usePairOfCopies((pair) => {
  [a, b] = pair;
});

const saying = (byte: number): HelloCertificates => ({
  successor: { certificate: Uint8Array.of(byte), signature: new Uint8Array(64).fill(byte) },
  accepted: [new Uint8Array(32).fill(byte)],
});

/** Enables certificate exchange on the node, and returns the certificates that the node receives. */
const exchanging = async (node: TestNode, tell: () => HelloCertificates | undefined): Promise<HelloHeard[]> => {
  const received: HelloHeard[] = [];
  await restart(node, { certificates: { tell, hear: (one) => received.push(one) } });
  return received;
};

test("each node receives its peer's announced certificates, and the certificate that the peer connected with", async () => {
  const receivedByA = await exchanging(a, () => saying(1));
  const receivedByB = await exchanging(b, () => saying(2));
  const certificate = Uint8Array.of(7, 7);
  const dialled = (): Channel => {
    const [near, far] = channelPair({ partners: [originOf(a), originOf(b)] });
    void a.replica.accept(wrapped(far, { peerCertificate: certificate }));
    return near;
  };
  await b.replica.pullFrom(dialled());
  expect(receivedByA).toEqual([
    { partner: "repl://b", peerCertificate: certificate, certificates: saying(2), dialled: false },
  ]);
  expect(receivedByB).toEqual([
    { partner: "repl://a", peerCertificate: undefined, certificates: saying(1), dialled: true },
  ]);
});

test("no certificates are exchanged if a node has none to announce", async () => {
  const received = await exchanging(a, () => undefined);
  await pullOnce(b, a);
  expect(received).toMatchObject([{ certificates: undefined }]);
  const again = await exchanging(a, () => saying(3));
  expect((await pullOnce(b, a)) !== "cut").toBe(true);
  expect(again).toHaveLength(1);
});

test("a connection is discarded if the node's Hello message changes while the connection is being opened", async () => {
  const dialled: { readonly channel: Channel; isClosed: boolean }[] = [];
  const gate = new Gate();
  const connect = async (): Promise<Channel> => {
    const [near, far] = channelPair({ partners: [originOf(a), originOf(b)] });
    void a.replica.accept(far);
    const one = { channel: near, isClosed: false };
    dialled.push(one);
    if (dialled.length === 1) await gate.pass();
    return wrapped(near, {
      close: (reason) => {
        one.isClosed = true;
        return near.close(reason);
      },
    });
  };
  b.replica.setPartners([{ origin: originOf(a), type: "pull", automaticRefresh: false, connect }]);
  await gate.reached;
  b.replica.reconnectPartner(originOf(a));
  gate.open();
  await becomes(b, a, "in-sync");
  expect(dialled.map(({ isClosed }) => isClosed)).toEqual([true, false]);
});

test("reconnectPartner sends a new Hello without reporting a failure, regardless of which node opened the connection", async () => {
  let count = 0;
  const received = await exchanging(b, () => {
    count += 1;
    return saying(count);
  });
  await link(a, b);
  const before = received.length;
  b.replica.reconnectPartner("repl://a");
  await eventually(() => expect(received.length).toBeGreaterThan(before));
  await becomes(b, a, "in-sync");
  expect(b.replica.status().partners[0]).toMatchObject({ failures: 0 });

  b.replica.setPartners([partner(b, a, { type: "allow-pull" })]);
  const then = received.length;
  b.replica.reconnectPartner("repl://a");
  await eventually(() => {
    a.replica.pullNow();
    expect(received.length).toBeGreaterThan(then);
  });
  await becomes(a, b, "in-sync");
});
