import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test, vi } from "vitest";

const NAMES = ["a", "b", "c"];
const programOf = (version) => fileURLToPath(new URL(`../till-version-${version}.mjs`, import.meta.url));

const freePort = async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  server.close();
  return `${port}`;
};

let folder;
/** The ports and the running process of each till, by name. */
const tills = new Map();

const start = async (name, version, ...token) => {
  const { ports = [await freePort(), await freePort()] } = tills.get(name) ?? {};
  const till = spawn(process.execPath, [programOf(version), name, ...ports, ...token], {
    cwd: folder,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [address] = await once(till.stdout.setEncoding("utf8"), "data");
  tills.set(name, { ports, till, address: address.trim() });
};

const stop = async (name) => {
  const { till } = tills.get(name);
  till.kill("SIGTERM");
  expect(await once(till, "exit")).toEqual([0, null]);
};

const ask = async (name, path, given) => {
  const response = await fetch(tills.get(name).address + path, {
    ...(given && { method: "POST", body: JSON.stringify(given) }),
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
};

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "concordat-tills-"));
  await start("a", 1);
  await ask("a", "/products", { sku: "T1", title: "Tea", price: 500, stock: 100_000 });
  for (const name of ["b", "c"]) await start(name, 1, await ask("a", "/invitations", {}));
});

afterAll(async () => {
  for (const { till } of tills.values()) till.kill("SIGKILL");
  await rm(folder, { recursive: true, force: true });
});

test("upgrades three tills to version 2 one at a time while all of them take orders", async () => {
  let isOpen = true;
  const sold = new Set();
  const customers = NAMES.map(async (name) => {
    for (let number = 0; isOpen; number += 1) {
      const order = { number: `${name}/${number}`, sku: "T1", quantity: 1 };
      // Retry, so that a till that is being upgraded takes the order once it is back.
      for (let isTaken = false; !isTaken && isOpen; ) {
        isTaken = await ask(name, "/orders", order).then(
          () => true,
          (error) => /must be unique/.test(error.message),
        );
        if (isTaken) sold.add(order.number);
        else await sleep(20);
      }
    }
  });
  const sellsOn = async () => {
    const before = sold.size;
    await vi.waitFor(() => expect(sold.size).toBeGreaterThan(before + 15), { timeout: 60_000 });
  };
  for (const name of NAMES) {
    await sellsOn();
    await stop(name);
    await start(name, 2);
    expect((await ask(name, "/")).version).toBe(2);
  }
  await ask("b", "/orders", { number: "card", sku: "T1", quantity: 2, payment: "card" });
  sold.add("card");
  await sellsOn();
  isOpen = false;
  await Promise.all(customers);

  for (const name of NAMES)
    await vi.waitFor(
      async () => expect(await ask(name, "/")).toMatchObject({ version: 2, orders: sold.size, card: 1 }),
      { timeout: 60_000 },
    );
  const [{ latest }, ...others] = await Promise.all(NAMES.map((name) => ask(name, "/")));
  for (const other of others) expect(other.latest).toEqual(latest);
  expect(latest).toHaveLength(20);
  expect(latest[0]).toMatchObject({ what: "Tea", total: 595 });
});
