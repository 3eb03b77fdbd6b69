// The client gets its token from the application. No failure of the log-in loses a write, or sends it as another user.
import type { ClientOptions, ClientStorage } from "@concordat/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { type Board, Device, SyncWorld } from "../testing/sync-world.js";

type Callback = NonNullable<ClientOptions<Board>["accessToken"]>;

const unreachable: Callback = () => Promise.reject(new Error("The issuer is down."));

/** The server accepts the token "USER-N" for the users "ann" and "bob". */
const setUp = async () => {
  const sent: (string | undefined)[] = [];
  const rightsOf = ({ headers }: Request) => {
    sent.push(headers.get("authorization")?.replace("Bearer ", ""));
    return world.rights.get(sent.at(-1)?.split("-")[0] ?? "");
  };
  const world: SyncWorld = new SyncWorld({ sync: { rightsOf } });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  for (const user of ["ann", "bob"]) world.grant(user, ["north"]);
  const device = new Device(world, "ann");
  const timers: { readonly ms: number; readonly end: () => void }[] = [];
  const sleep = (ms: number, signal?: AbortSignal) =>
    new Promise<void>((end) => {
      timers.push({ ms, end });
      signal?.addEventListener("abort", () => end());
    });
  const accessToken = vi.fn<Callback>(() => "ann-1");
  const open = (storage = device.storage) =>
    device.openTab({ accessToken, storage, ports: { clock: { ...world.clock, sleep } } });
  const db = await open();
  await db.sync();
  await db.kinds.task.create({ area: "north", title: "Tea" });
  accessToken.mockClear();
  sent.length = 0;
  return {
    accessToken,
    db,
    device,
    open,
    sent,
    applied: async () => (await node.db.kinds.task.query()).entries.length,
    stored: async () => {
      const store = await device.openStore();
      return [...(await store.read()).values()].join().match(/"(ann|bob)-\d"/)?.[0];
    },
    elapse: (ms: number) => timers.findLast((timer) => timer.ms === ms)?.end(),
    /** Resolves when the next call starts, with the function that ends the call. */
    nextCall: () =>
      new Promise<(token: string) => void>((started) => accessToken.mockImplementationOnce(() => new Promise(started))),
  };
};

test("a rejected token is refreshed once, and the request is repeated only if the token has changed", async () => {
  const { accessToken, applied, db, sent } = await setUp();
  accessToken.mockReturnValue("expired");
  await expect(db.sync()).rejects.toMatchObject({ code: "unauthorized" });
  expect(accessToken.mock.calls).toEqual([[{ refresh: false }], [{ refresh: true }]]);
  expect(sent.splice(0)).toEqual(["expired"]);

  accessToken.mockImplementation(({ refresh }) => (refresh ? "revoked" : "expired"));
  await expect(db.sync()).rejects.toMatchObject({ code: "unauthorized" });
  expect(sent).toEqual(["expired", "revoked"]);

  accessToken.mockImplementation(({ refresh }) => (refresh ? "ann-2" : "expired"));
  await db.sync();
  expect(await applied()).toBe(1);
});

test("the last token is sent if the callback throws, even after a reload", async () => {
  const { accessToken, applied, db, open } = await setUp();
  await db.close();
  accessToken.mockImplementation(unreachable);
  await (await open()).sync();
  expect(await applied()).toBe(1);
});

test("a slow call delays one request by three seconds, never overlaps, and is abandoned after 30 seconds", async () => {
  const { accessToken, db, elapse, nextCall, sent, stored } = await setUp();
  const [call, syncing] = [nextCall(), db.sync()];
  const finish = await call;
  elapse(3_000);
  await syncing;
  await db.sync();
  expect([accessToken.mock.calls.length, sent]).toEqual([1, ["ann-1", "ann-1"]]);

  elapse(30_000);
  accessToken.mockReturnValue("ann-3");
  await expect.poll(() => db.sync().then(stored)).toBe('"ann-3"');
  finish("ann-2");
  accessToken.mockImplementation(unreachable);
  await db.sync();
  expect(sent.at(-1)).toBe("ann-3");
});

test.each([
  ["returns nothing", undefined, "unauthorized"],
  ["returns another user's token", "bob-1", "wrong_user"],
])("if the callback %s, the token is forgotten and the writes wait for their user", async (_, token, code) => {
  const { accessToken, applied, db, stored } = await setUp();
  accessToken.mockReturnValue(token);
  await expect(db.sync()).rejects.toMatchObject({ code });
  accessToken.mockImplementation(unreachable);
  await expect(db.sync()).rejects.toMatchObject({ code: "unauthorized", cause: { message: "The issuer is down." } });
  expect([await stored(), await applied(), db.status().unsent]).toEqual([undefined, 0, 1]);
  accessToken.mockReturnValue("ann-2");
  await db.sync();
  expect(await applied()).toBe(1);
});

test.each(["the same", "another"])("erasing in %s tab forgets the token, even during a renewal", async (tab) => {
  const { accessToken, db, nextCall, open, stored } = await setUp();
  const closed = tab === "another" ? await open() : db;
  const [call, syncing] = [nextCall(), db.sync()];
  const finish = await call;
  accessToken.mockImplementation(unreachable);
  const outcome = syncing.catch((error: unknown) => error);
  await closed.close({ erase: true });
  finish("ann-2");
  expect(await outcome).toMatchObject({ code: "closed" });
  expect([await stored(), (await open()).status().unsent]).toEqual([undefined, 1]);
});

test("signOut forgets the token and closes the other tabs, but keeps the writes for their user", async () => {
  const { applied, db, open, stored } = await setUp();
  await (await open()).close({ signOut: true });
  await expect(db.sync()).rejects.toMatchObject({ code: "closed" });
  await db.close({ signOut: true });
  expect([await stored(), await applied()]).toEqual([undefined, 0]);
  await (await open()).sync();
  expect(await applied()).toBe(1);
});

test("a renewal and a sign-out take effect even if the token cannot be stored", async () => {
  const { accessToken, device, open, sent } = await setUp();
  const storage: ClientStorage = {
    open: async (name) => {
      const store = await device.storage.open(name);
      const full = new DOMException("The disk is full.", "QuotaExceededError");
      return {
        ...store,
        write: (rows, at) => (rows.has("access-token") ? Promise.reject(full) : store.write(rows, at)),
      };
    },
  };
  const db = await open(storage);
  accessToken.mockReturnValue("ann-2");
  await db.sync();
  expect(sent.at(-1)).toBe("ann-2");
  accessToken.mockReturnValueOnce(undefined).mockImplementation(unreachable);
  await expect(db.sync()).rejects.toMatchObject({ code: "unauthorized" });
});

test("a malformed token is reported without being quoted", async () => {
  const { accessToken, db, device } = await setUp();
  accessToken.mockReturnValueOnce(undefined).mockReturnValue("secret\ntoken");
  const error = await db.sync().catch((thrown) => thrown);
  expect([error.cause.name, error.message.includes("secret")]).toEqual(["TypeError", false]);
  await expect(device.openTab({ accessToken: "secret" as never })).rejects.toMatchObject({ code: "invalid_argument" });
});
