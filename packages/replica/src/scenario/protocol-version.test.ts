import { DEFAULT_LIMITS, decodeMessage, encodeMessage, type Message, PROTOCOL_MINOR } from "@concordat/protocol";
import { expect, onTestFinished, test } from "vitest";
import { becomes } from "../testing/links.js";
import {
  closeAll,
  dial,
  expectConverged,
  heal,
  originOf,
  partner,
  refreshFrom,
  type TestNode,
  topology,
} from "../testing/test-topology.js";
import { tampered, wrapped } from "../testing/wire.js";

const withMinor =
  (minor: number) =>
  (message: Message): Message =>
    message.type === "hello" ? { ...message, minor } : message;

const open = async () => {
  const nodes = await topology(["current", "other"]);
  onTestFinished(() => closeAll(nodes));
  const [current, other] = nodes as [TestNode, TestNode];
  for (const { name, replica } of nodes) await replica.create({ title: name });
  return { current, nodes, other };
};

const UPGRADE = expect.stringContaining("Upgrade repl://other to Concordat 3.0");

test("a node neither pulls nor refreshes from a supplier with protocol 1.1, and its status says what to do", async () => {
  const { current, nodes, other } = await open();
  const connect = () => tampered(dial(current, other), withMinor(1));
  const refusal = { code: "version", message: UPGRADE };
  await expect(current.replica.pullFrom(connect())).rejects.toMatchObject(refusal);
  await expect(refreshFrom(current, other, { over: connect(), discardLocalChanges: true })).rejects.toMatchObject(
    refusal,
  );
  current.replica.setPartners([partner(current, other, { type: "pull", connect: async () => connect() })]);
  await becomes(current, other, "protocol-error");
  expect(current.replica.status().partners).toMatchObject([{ origin: originOf(other), message: UPGRADE }]);
  expect(await current.replica.count()).toBe(1);

  current.replica.setPartners([]);
  await heal(nodes);
  await expectConverged(nodes);
});

test("a node supplies nothing to a consumer with protocol 1.1, and tells it what to do", async () => {
  const { current, other } = await open();
  const channel = dial(other, current);
  const outdated = wrapped(channel, {
    send: (parts) =>
      channel.send(encodeMessage(withMinor(1)(decodeMessage(Buffer.concat(parts), "request", DEFAULT_LIMITS)))),
  });
  await expect(other.replica.pullFrom(outdated)).rejects.toMatchObject({ code: "peer_error", message: UPGRADE });
  expect(await other.replica.count()).toBe(1);
});

test("a node replicates with a later minor version", async () => {
  const { current, other } = await open();
  await current.replica.pullFrom(tampered(dial(current, other), withMinor(PROTOCOL_MINOR + 1)));
  expect(await current.replica.count()).toBe(2);
});
