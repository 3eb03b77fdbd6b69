import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { freePort } from "../testing/free-port.js";

const APPLICATION = fileURLToPath(new URL("embedded-till.mjs", import.meta.url));

interface Report {
  readonly latest: readonly object[];
}

/** Returns the controls of a till that has not been started yet. */
const createTill = async (name: string, cwd: string) => {
  const ports = [await freePort(), await freePort()].map(String);
  let child: ChildProcess;
  onTestFinished(() => void child?.kill("SIGKILL"));
  return {
    name,
    async start(version: "1" | "2", ...token: string[]): Promise<void> {
      const args = [APPLICATION, version, name, ...ports, ...token];
      const started = spawn(process.execPath, args, { cwd, stdio: ["ignore", "pipe", "inherit"] });
      child = started;
      await once(started.stdout, "data");
    },
    async stop(): Promise<void> {
      child.kill("SIGTERM");
      expect(await once(child, "exit")).toEqual([0, null]);
    },
    async post<Result>(path: string, body: object = {}): Promise<Result> {
      const response = await fetch(`http://127.0.0.1:${ports[0]}${path}`, {
        method: "POST",
        body: JSON.stringify(body),
      });
      if (!response.ok) throw new Error(await response.text());
      return (await response.json()) as Result;
    },
  };
};

it("upgrades an application's schema on three tills, one at a time, while all of them take orders", async () => {
  const folder = await mkdtemp(join(tmpdir(), "concordat-tills-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const [a, b, c] = [await createTill("a", folder), await createTill("b", folder), await createTill("c", folder)];
  const tills = [a, b, c];
  await a.start("1");
  await a.post("/products", { sku: "T1", title: "Tea", price: 500, stock: 100_000 });
  for (const till of [b, c]) await till.start("1", await a.post<string>("/invitations"));

  let isOpen = true;
  let sold = 0;
  const customers = tills.map(async (till) => {
    for (let number = 0; isOpen; number += 1) {
      // A till that is being upgraded takes the order once it is back. It may already have stored that order.
      const placeOrder = (): Promise<boolean> =>
        till.post("/orders", { number: `${till.name}/${number}`, sku: "T1", quantity: 1 }).then(
          () => true,
          (error: Error) => error.message === "unique_violation",
        );
      await expect.poll(placeOrder).toBe(true);
      sold += 1;
    }
  });
  const expectMoreSales = (): Promise<void> => expect.poll(() => sold).toBeGreaterThan(sold + 15);

  for (const till of tills) {
    await expectMoreSales();
    await till.stop();
    await till.start("2");
    expect(await till.post("/report")).toMatchObject({ version: "2" });
  }
  await b.post("/orders", { number: "card", sku: "T1", quantity: 2, payment: "card" });
  await expectMoreSales();
  isOpen = false;
  await Promise.all(customers);

  for (const till of tills) await expect.poll(() => till.post("/report")).toMatchObject({ orders: sold + 1, card: 1 });
  const { latest } = await a.post<Report>("/report");
  for (const till of [b, c]) expect((await till.post<Report>("/report")).latest).toEqual(latest);
  expect(latest).toHaveLength(20);
  expect(latest[0]).toMatchObject({ name: "Tea", total: 595 });
});
