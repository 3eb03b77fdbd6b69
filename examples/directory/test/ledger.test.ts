// Three nodes grant, revoke and log in while they are apart, and meet in random pairs. A ledger knows which writes each
// node has received, and predicts every answer from the latest of them. `npm run campaign directory` runs more seeds.
import { setTimeout } from "node:timers/promises";
import { connect, type Uuid } from "concordat";
import { expect, test } from "vitest";
import { seededRandom } from "../../../scripts/testing/seeded-random.js";
import { ATTEMPTS_MAX, type Session } from "../src/authentication.js";
import { findGroups, findPerson, type Person } from "../src/lookup.js";
import { openMemoryNode, setCheapPassword } from "./memory-node.js";
import { revokeLocally } from "./revocation.js";

const FIRST = Number(process.env.CONCORDAT_DIRECTORY_FIRST ?? 1);
const COUNT = Number(process.env.CONCORDAT_DIRECTORY_COUNT ?? 5);
const STEPS = 80;

/** A write in the ledger. Of the writes that a node has received, the one with the highest `step` wins. */
type Write = { readonly step: number; readonly value: unknown };
type Node = Awaited<ReturnType<typeof openMemoryNode>> & { readonly ledger: Map<string, Write> };

/** A clock that never returns a time twice, so that all nodes agree on the order of writes. */
const tickingClock = () => {
  let micros = 0;
  return {
    wallMicros: () => (micros = Math.max(micros + 100, Date.now() * 1_000)),
    monotonicMs: () => performance.now(),
    sleep: (ms: number, signal?: AbortSignal) => setTimeout(ms, undefined, { signal }).catch(() => undefined),
  };
};

const meet = async (one: Node, other: Node): Promise<void> => {
  const link = connect(one.db, other.db);
  for (const [from, to] of [
    [one, other],
    [other, one],
  ] as const) {
    expect(await to.db.waitFor(from.db.token(), { timeoutMs: 60_000 })).toEqual({ kind: "seen" });
    for (const [field, write] of from.ledger)
      if (write.step > (to.ledger.get(field)?.step ?? -1)) to.ledger.set(field, write);
  }
  await link.disconnect();
};

test.each(Array.from({ length: COUNT }, (_, at) => FIRST + at))(
  "every node agrees with the ledger in seed %i",
  async (seed) => {
    const random = seededRandom(Math.imul(seed, 0x9e3779b1));
    const pick = <T>(items: readonly T[]): T => items[Math.floor(random.fraction() * items.length)] as T;
    const clock = tickingClock();
    const open = async (): Promise<Node> => ({ ...(await openMemoryNode({ clock })), ledger: new Map() });
    const nodes = [await open(), await open(), await open()] as const;
    const [first, ...others] = nodes;
    const [ann, admins] = [await first.admin.createPerson("ann"), await first.admin.createGroup("admins")];
    await setCheapPassword(first.db, ann, "password 0");
    first.ledger.set("password", { step: 0, value: "password 0" });
    for (const other of others) await meet(first, other);
    const sessions: Session[] = [];

    for (let step = 1; step <= STEPS; step += 1) {
      const node = pick(nodes);
      const { admin, auth, db, ledger } = node;
      const record = (field: string, value: unknown): unknown => ledger.set(field, { step, value });
      const read = (field: string): unknown => ledger.get(field)?.value;
      const stamp = (): string => `${read("epoch")} ${read("password")}`;
      const logIn = async (password: unknown): Promise<void> => {
        const attempts = [...ledger.keys()].filter((field) => field.startsWith("attempt") && read(field));
        const outcome = await auth.logIn("ann", String(password));
        const open = password === read("password") ? "accepted" : "rejected";
        const expected = read("disabled") ? "rejected" : attempts.length >= ATTEMPTS_MAX ? "locked" : open;
        expect(outcome.kind, `step ${step}`).toBe(expected);
        if (outcome.kind === "rejected" && !read("disabled")) record(`attempt ${step}`, true);
        if (outcome.kind !== "accepted") return;
        for (const field of attempts) record(field, false);
        record(`session ${outcome.sessionId}`, stamp());
        sessions.push(outcome);
      };
      const endSession = async (id: Uuid | undefined) =>
        id && record(`ended ${id}`, await revokeLocally(admin.endSession(ann, id)));
      const actions: readonly (readonly [weight: number, run: () => Promise<unknown>])[] = [
        [6, () => meet(node, pick(nodes.filter((other) => other !== node)))],
        [6, () => logIn(read("password"))],
        [2, () => logIn("a guess")],
        [2, () => endSession(pick(sessions.slice(-4))?.sessionId)],
        [1, () => revokeLocally(admin.disable(ann)).then(() => [record("disabled", true), record("epoch", step)])],
        [3, () => admin.enable(ann).then(() => record("disabled", false))],
        [1, () => setCheapPassword(db, ann, `password ${step}`).then(() => record("password", `password ${step}`))],
        [2, () => admin.addMember(admins, ann).then(() => record("member", true))],
        [2, () => revokeLocally(admin.removeMember(admins, ann)).then(() => record("member", false))],
      ];
      await pick(actions.flatMap(([weight, run]) => Array.from({ length: weight }, () => run)))();

      const groups = await findGroups(db, (await findPerson(db, "ann")) as Person);
      expect(groups.length, `step ${step}`).toBe(read("member") ? 1 : 0);
      for (const { sessionId, token } of sessions) {
        const isValid = read(`session ${sessionId}`) === stamp() && !read("disabled") && !read(`ended ${sessionId}`);
        expect(await auth.verify(token), `step ${step}`).toBe(isValid ? ann : undefined);
      }
    }
  },
);
