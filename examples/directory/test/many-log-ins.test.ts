// `npm run campaign log-ins` runs the first test with 50,000 log-ins.
import { memoryStorage, type Storage } from "concordat";
import { expect, test } from "vitest";
import { fillEntry, openMemoryNode, setCheapPassword } from "./memory-node.js";
import { revokeLocally } from "./revocation.js";

const LOG_INS = Number(process.env.CONCORDAT_LOG_INS ?? 500);
const SAMPLE = 100;

const bytesIn = (value: unknown): number => {
  if (value instanceof Uint8Array) return value.length;
  return typeof value === "object" && value ? Object.values(value).reduce((sum, one) => sum + bytesIn(one), 0) : 0;
};

/** Returns a storage that counts the bytes of all keys and values that pass through its calls. */
const countingStorage = (): { storage: Storage; count: { bytes: number } } => {
  const count = { bytes: 0 };
  const counting = <T extends object>(target: T): T =>
    new Proxy(target, {
      get: (_, name) => {
        // Without these optional methods, every read returns its rows.
        if (name === "readNow" || name === "visit") return undefined;
        const member = Reflect.get(target, name);
        if (!["openStore", "snapshot", "getMany", "findKeys", "scan", "commit"].includes(String(name)) || !member)
          return typeof member === "function" ? member.bind(target) : member;
        return async (...args: unknown[]) => {
          const result = await Reflect.apply(member as () => Promise<object>, target, args);
          if (name === "openStore" || name === "snapshot") return counting(result);
          count.bytes += bytesIn([args, result]);
          return result;
        };
      },
    });
  return { storage: counting(memoryStorage()), count };
};

test(`the cost of a log-in does not grow, and a person with ${LOG_INS} log-ins can be disabled`, async () => {
  const { count, storage } = countingStorage();
  const { admin, auth, db } = await openMemoryNode({ storage });
  const person = await admin.createPerson("monitor");
  await setCheapPassword(db, person, "secret");
  let token = "";
  const bytesPerLogIn = async (times: number): Promise<number> => {
    count.bytes = 0;
    for (let at = 0; at < times; at += 1) {
      if (at % 10 === 0) await auth.logIn("monitor", "typo");
      const outcome = await auth.logIn("monitor", "secret");
      token = outcome.kind === "accepted" ? outcome.token : "";
      expect(await auth.verify(token)).toBe(person);
    }
    return count.bytes / times;
  };
  const first = await bytesPerLogIn(SAMPLE);
  await bytesPerLogIn(LOG_INS - 2 * SAMPLE);
  const last = await bytesPerLogIn(SAMPLE);
  expect(last).toBeLessThan(1.05 * first);
  if (process.env.CONCORDAT_LOG_INS)
    process.stdout.write(`Bytes per log-in: ${first} at first, and ${last} at last.\n`);

  await revokeLocally(admin.disable(person));
  expect([await auth.verify(token), await auth.logIn("monitor", "secret")]).toEqual([undefined, { kind: "rejected" }]);
});

test("simultaneous log-ins of one person all succeed", async () => {
  const { admin, auth, db } = await openMemoryNode();
  await setCheapPassword(db, await admin.createPerson("ann"), "secret");
  await auth.logIn("ann", "typo");
  const outcomes = await Promise.all([1, 2, 3].map(() => auth.logIn("ann", "secret")));
  expect(outcomes.map(({ kind }) => kind)).toEqual(["accepted", "accepted", "accepted"]);
  expect(await db.kinds.attempt.count()).toBe(0);
});

test("a log-in with a name that is not valid Unicode is rejected", async () => {
  const { auth } = await openMemoryNode();
  expect(await auth.logIn("ann\ud800", "secret")).toEqual({ kind: "rejected" });
});

test("removing an SSH key with an overlong label is rejected, and stores nothing", async () => {
  const { admin, db } = await openMemoryNode();
  const [person, label] = [await admin.createPerson("ann"), "x".repeat(1_000)];
  const before = await db.kinds.person.get(person);
  await expect(admin.removeSshKey(person, label)).rejects.toThrow(RangeError);
  expect(await db.kinds.person.get(person)).toEqual(before);
});

test("a person whose entry is full can be disabled", async () => {
  const { admin, db } = await openMemoryNode();
  const person = await admin.createPerson("ann");
  await fillEntry((label, key) => db.kinds.person.modify(person, { sshKeys: { set: { [label]: `ssh-rsa ${key}` } } }));
  await revokeLocally(admin.disable(person));
  expect((await db.kinds.person.get(person))?.attributes.disabled).toBe(true);
});
