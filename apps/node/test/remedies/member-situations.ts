import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { MemberCode } from "@concordat/http-api/json";
import { saveIdentity } from "@concordat/identity";
import { advanceClock, MovableClock } from "../testing/clock-shift.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import type { TestNode } from "../testing/node.js";
import { createPair } from "../testing/nodes.js";
import type { Situation } from "./follow-remedy.js";
import { identityOf, QUICK } from "./link-situations.js";
import type { Plants } from "./plant.js";

type Joined = Situation & { readonly others: [TestNode] };

/** Sets up two nodes that share one entry. The second node has joined with a token. */
export const joined = async (
  prepare: (pair: readonly [TestNode, TestNode]) => Promise<unknown> = async () => undefined,
  ...inviting: string[]
): Promise<Joined> => {
  const [a, b] = await createPair();
  for (const node of [a, b]) await node.addReplicationLines(`${QUICK}certificate_renew_before = "never"\n`);
  await prepare([a, b]);
  await Promise.all([a.start(), b.start()]);
  const { token } = await a.json<{ token: string }>("invite", ...inviting);
  const { exitCode, stderr } = await b.run("join", token);
  if (exitCode !== 0) throw new Error(stderr);
  const precious = [await a.put({ title: "precious" })];
  await eventually(() => b.has(precious[0] as string), Boolean);
  return { node: a, others: [b], precious };
};

/** The remaining lifetime of the certificate. It is long enough to complete a join on a busy machine. */
const LASTS_MS = 120_000;

/** Restarts the second node without the given files. */
const lost = async (...names: string[]): Promise<Joined> => {
  const situation = await joined();
  const [partner] = situation.others;
  await partner.stop();
  for (const name of names) await rm(join(partner.directory, "data", name));
  await partner.start();
  return situation;
};

/** Restores the second node on an empty disk, and writes to it. */
export const restoredWithoutIdentity = async (): Promise<Joined> => {
  const {
    node: first,
    others: [node],
    precious = [],
  } = await joined();
  await node.json("backup", "copy");
  await node.stop();
  await rm(join(node.directory, "data"), { recursive: true });
  await node.json("restore", "copy");
  await node.start();
  return { node, others: [first], precious: [...precious, await node.put({ title: "meanwhile" })] };
};

/** Sets up a second node whose certificate expires after it has joined. */
const expired = async (...inviting: string[]): Promise<Joined> => {
  const nowMs = Date.now();
  const endMs = nowMs + LASTS_MS;
  const lastsMs = identityOf("repl://localhost:1", nowMs).certificate.notAfterMs - nowMs;
  const situation = await joined(
    ([, b]) => saveIdentity(join(b.directory, "data"), identityOf(b.origin, endMs - lastsMs)),
    ...inviting,
  );
  advanceClock(LASTS_MS);
  await situation.others[0].restart();
  return situation;
};

/** Makes a node announce a wrong origin, and returns a function that corrects it. */
const misnamed = async (node: TestNode, wrong: string): Promise<() => Promise<void>> => {
  const name = async (from: string, to: string) => {
    await node.editConfig((text) => text.replace(`origin = "${from}"`, `origin = "${to}"`));
    await node.reload();
  };
  await name(node.origin, wrong);
  return () => name(wrong, node.origin);
};

/** Sets up a second node that announces an unreachable origin. */
const misplaced = async (host: string): Promise<Joined> => {
  const situation = await joined();
  const [partner] = situation.others;
  const correct = await misnamed(partner, `repl://${host}:${await freePort()}`);
  return { ...situation, words: { "NEW-ORIGIN": partner.origin }, acts: { "make-reachable": correct } };
};

export const MEMBER_SITUATIONS: Readonly<Record<MemberCode, Plants>> = {
  "certificate-not-pinned": [() => lost("identity.pem", "membership.json")],
  "certificate-refused": [() => lost("membership.json"), () => lost("membership.json")],
  "certificate-expired": [expired],
  "pin-expired": [() => expired("--read-only")],
  "pin-not-yet-valid": [
    async () => {
      const behindSeconds = 3 * 3_600;
      // This certificate is valid according to both the wrong clock and the correct clock. Otherwise, the node could
      // detect that its own clock is behind.
      const old = (origin: string) => identityOf(origin, Date.now() - 2_000 * behindSeconds);
      const situation = await joined(([a]) => saveIdentity(join(a.directory, "data"), old(a.origin)));
      const { node } = situation;
      const clock = new MovableClock(-behindSeconds);
      node.clock = clock;
      await node.restart();
      const set = async () => {
        clock.secondsAhead = 0;
      };
      return { ...situation, acts: { "set-clock": set } };
    },
  ],
  "name-not-resolved": [() => misplaced("concordat.invalid"), () => misplaced("concordat.invalid")],
  unreachable: [() => misplaced("localhost"), () => misplaced("localhost")],
  "partner-does-not-pull": [
    async () => {
      const situation = await joined();
      const { node } = situation;
      const correct = await misnamed(node, `repl://localhost:${await freePort()}`);
      await node.restart();
      const precious = [...(situation.precious ?? []), await node.put({ title: "that nobody fetches" })];
      return { ...situation, precious, acts: { "make-reachable": correct } };
    },
  ],
};
