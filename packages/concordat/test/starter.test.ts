// Creates a project from the tarballs, and follows the tutorial. Two tills sell through Caddy while their link and then their
// node are down. With CONCORDAT_SCREENSHOTS set to a directory, the test saves every screen there at both sizes.
import { spawnSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { barriersOn } from "../../../apps/node/test/testing/barriers.js";
import { hasChromium, launchChromium } from "../../../apps/node/test/testing/chromium.js";
import { duringOutage } from "../../../apps/node/test/testing/http-outage.js";
import { freePortRange, PATIENCE, StarterProject } from "./testing/starter-project.js";

const TUTORIAL = await readFile(new URL("../../../docs/getting-started/shops.md", import.meta.url), "utf8");
const SIZES = { phone: { width: 390, height: 800 }, tablet: { width: 1_180, height: 780 } };
const hasCaddy = spawnSync("caddy", ["version"]).status === 0;

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });

let project: StarterProject;

beforeAll(async () => {
  const parent = await mkdtemp(join(tmpdir(), "starter-"));
  project = await StarterProject.create(parent);
  return () => rm(parent, { recursive: true, force: true });
});

const tap = async (till: Page, ...names: string[]): Promise<void> => {
  for (const name of names)
    await till
      .getByRole("button", { name: new RegExp(`^${name}\\b`) })
      .first()
      .click();
};

const see = (till: Page, text: string): Promise<void> => till.getByText(text).first().waitFor();

const sell = async (till: Page, product: string, method = "Cash"): Promise<void> => {
  await tap(till, "Sell", product, "Charge", method);
  await see(till, "Last sale");
};

/** Checks the accessibility of the current screen at both sizes. */
const review = async (till: Page, name: string): Promise<void> => {
  const { CONCORDAT_SCREENSHOTS: directory } = process.env;
  for (const [device, size] of Object.entries(SIZES)) {
    await till.setViewportSize(size);
    expect.soft(await barriersOn(till), `${name} on a ${device}`).toEqual([]);
    expect.soft(await till.evaluate("document.documentElement.scrollWidth")).toBe(size.width);
    if (directory) await till.screenshot({ path: join(directory, `till-${device}-${name}.png`) });
  }
};

const openTill = async (browser: Browser, url: string): Promise<Page> => {
  const till = await browser.newPage({ viewport: SIZES.tablet });
  till.setDefaultTimeout(PATIENCE.timeout);
  await vi.waitFor(() => till.goto(url), PATIENCE);
  await till.evaluate("navigator.serviceWorker.ready.then(() => {})");
  return till;
};

const signIn = async (till: Page, button: string, name: string): Promise<void> => {
  await tap(till, button);
  await till.getByRole("link", { name }).click();
  await see(till, "Green tea");
};

/** Runs the project's Caddyfile on loopback, without touching the machine's trust store. */
const startCaddy = async (url: string, port: number): Promise<void> => {
  const options = ["admin off", "skip_install_trust", "auto_https disable_redirects", "default_bind 127.0.0.1"];
  await writeFile(join(project.directory, "Caddyfile.test"), `{\n${options.join("\n")}\n}\nimport Caddyfile\n`);
  const home = join(project.directory, "data");
  const env = { TILL_HOST: url, PORT: String(port), XDG_DATA_HOME: home, XDG_CONFIG_HOME: home };
  await project.start("caddy run --config Caddyfile.test --adapter caddyfile", env).printed("serving initial");
};

/** Inserts the added lines of each of the tutorial's diffs after that diff's first line. */
const applyTutorialDiffs = async (): Promise<void> => {
  for (const name of ["shared/kinds.ts", "till/screens/sell.tsx"]) {
    const file = join(project.directory, name);
    let code = await readFile(file, "utf8");
    for (const [, context = "", added = ""] of TUTORIAL.matchAll(/```diff\n (.*\n)([^`]*)/g))
      code = code.replace(context, context + added.replace(/^\+/gm, ""));
    await writeFile(file, code);
  }
};

/** Returns the attributes of the entries in a node's directory that have the given values. */
const readEntries = async (directory: string, values: object): Promise<Record<string, unknown>[]> => {
  const lines = (await project.run(`node_modules/.bin/concordat export -c ${directory}`)).trim().split("\n");
  const entries = lines.map((line) => JSON.parse(line).attributes ?? {});
  return entries.filter((entry) => Object.entries(values).every(([name, value]) => entry[name] === value));
};

it.runIf(hasChromium && hasCaddy)("headquarters gets each sale once, after outages and an upgrade", async () => {
  const port = await freePortRange(5);
  const env = { PORT: String(port), NORTH_URL: `https://localhost:${port + 4}` };
  const chain = project.start("npm run dev", env);
  await chain.printed("Quit.");
  expect(chain.output()).not.toMatch(/^\w+_\w+: /m);
  await startCaddy(env.NORTH_URL, port + 1);
  const browser = await launchChromium(["--ignore-certificate-errors"]);
  onTestFinished(() => browser.close());
  const [ann, bob] = [await openTill(browser, env.NORTH_URL), await openTill(browser, env.NORTH_URL)];
  await review(ann, "welcome");
  await signIn(ann, "Sign in", "Ann");
  await signIn(bob, "Sign in", "Bob");

  // The tills work together without headquarters.
  await chain.press("n", "is cut");
  await bob.getByRole("searchbox").fill("TEA");
  await bob.getByText("Lemonade").waitFor({ state: "hidden" });
  for (const till of [ann, bob]) await sell(till, "Green tea");
  for (const till of [ann, bob]) await see(till, "38 left");
  await sell(ann, "Carrot cake", "Card");
  await sell(ann, "Tomato soup", "Pay later");
  await tap(bob, "Sales", "1 × Carrot cake");
  await review(bob, "receipt");
  await tap(bob, "Refund");
  for (const text of ["Unpaid", "Refunded", "€5.80"]) await see(bob, text);
  await review(bob, "sales");
  await tap(ann, "Stock", "Lemonade", "Add one");
  await review(ann, "transfer");
  await tap(ann, "Send to South Quay");
  await see(ann, "Pending");
  await review(ann, "stock");
  for (const till of [ann, bob]) await see(till, "all sent");

  // Each till works alone without its node. Caddy answers with 502, and then not at all.
  await chain.press("N", "is down");
  for (const till of [ann, bob]) {
    await sell(till, "Green tea");
    await till.reload();
    await see(till, "Offline · 1 unsent");
  }
  await tap(ann, "Flat white", "Flat white", "Butter croissant", "Club sandwich");
  await review(ann, "sell");
  await tap(ann, "Charge");
  await review(ann, "payment");
  await tap(ann, "Card");
  await duringOutage(port + 1, "silent", () => bob.reload().then(() => sell(bob, "Green tea")));
  for (const till of [ann, bob]) {
    await tap(till, "Sales", "1 × Tomato soup", "Cash");
    await see(till, "3 unsent");
  }

  // Bob's page is upgraded before it has sent anything. Ann's page waits for her basket.
  await bob.context().route("**/sync", (route) => route.abort());
  await tap(ann, "Sell", "Oat cookie");
  await Promise.all([bob.waitForEvent("load"), applyTutorialDiffs()]);
  await see(bob, "Offline · 3 unsent");
  await see(ann, "Online · all sent");
  const hasUpdate = () => ann.evaluate("navigator.serviceWorker.ready.then(({ waiting }) => waiting !== null)");
  await expect.poll(hasUpdate, PATIENCE).toBe(true);
  await tap(bob, "Green tea", "Charge");
  await bob.getByLabel("Take away").check();
  await tap(bob, "Cash", "Cashier");
  await review(bob, "cashier");
  await tap(ann, "Charge");
  expect(await ann.getByLabel("Take away").count()).toBe(0);
  await Promise.all([ann.waitForEvent("load"), tap(ann, "Cash")]);

  // Bob's sales survive a change of cashier. His payment for the soup comes second, and is rejected.
  await Promise.all([bob.waitForURL(/interaction/), tap(bob, "Change cashier")]);
  await review(bob, "issuer");
  await bob.context().unrouteAll();
  await bob.getByRole("link", { name: "Ann" }).click();
  await tap(bob, "Cashier Ann");
  await signIn(bob, "Change cashier", "Bob");
  await see(bob, "A cash payment was not recorded");
  await review(bob, "notice");
  await tap(bob, "Review");
  await see(bob, "1 × Tomato soup");
  await review(bob, "rejection");
  await tap(bob, "Discard");
  await bob.getByRole("alert").waitFor({ state: "hidden" });

  expect(chain.output()).not.toContain("Paid orders");
  await chain.press("n", "9 from north");
  await see(ann, "34 left");
  const cleo = await openTill(browser, `http://127.0.0.1:${port + 2}`);
  await signIn(cleo, "Sign in", "Cleo");
  await see(cleo, "42 left");
  await chain.press("q");
  expect(await chain.closed).toEqual([0, null]);
  await cleo.reload();
  await sell(cleo, "Lemonade");

  const north = await readEntries("data/headquarters", { area: "north" });
  const ofKind = (name: string) => north.filter(({ kind }) => kind === name);
  expect(
    ofKind("order")
      .map(({ status }) => status)
      .sort(),
  ).toEqual([...Array(9).fill("paid"), "refunded"]);
  expect(ofKind("order").filter(({ takeaway }) => takeaway)).toHaveLength(1);
  expect(
    ofKind("stock")
      .map(({ quantity }) => quantity)
      .sort(),
  ).toEqual([34, 38, 38, 39, 39, 39, 39, 40, 40, 40, 40, 40]);
  expect(ofKind("rejection")).toMatchObject([{ cashier: "Bob" }]);
});

it("the project passes its own tests", async () => {
  expect(await project.run("npm test")).toContain("passed");
});

it("the tutorial's commands install a real shop, which refuses the demonstration issuer", async () => {
  const port = await freePortRange(3);
  const origin = `repl://127.0.0.1:${port}`;
  await project.start("npm start", { DATA_DIR: "hq", BACKUP_DIR: "hq-backups", ORIGIN: origin }).printed("listens");
  await writeFile(join(project.directory, "products.csv"), "name,category,cents\nTea,Drinks,300\n");
  const [commands = ""] = /export CONCORDAT_CONFIG[^`]*/.exec(TUTORIAL) ?? [];
  const output = await project.run(
    `set -e\n${commands.replace("/srv/chain/data", "hq").replace("/mnt/backups/chain", "hq-backups")}`,
  );

  const shop = {
    DATA_DIR: "north",
    BACKUP_DIR: "north-backups",
    SHOP: "north",
    JOIN_TOKEN: /cj1_\S+/.exec(output)?.[0],
    PORT: String(port + 1),
    VITE_ISSUER: `https://127.0.0.1:${port + 2}`,
    VITE_CLIENT_ID: "till",
    AUDIENCE: "till-sync",
  };
  await project.run("npm run build", shop);
  const withDemonstrationIssuer = { ...shop, VITE_ISSUER: `http://127.0.0.1:${port + 2}` };
  await expect(project.run("npm start", withDemonstrationIssuer)).rejects.toThrow("demonstration issuer");
  await project.start("npm start", shop).printed("listens");
  expect(await (await fetch(`http://127.0.0.1:${shop.PORT}`)).text()).toContain("<title>Till</title>");
  expect((await readEntries("north", { area: "all" })).map(({ name }) => name).sort()).toEqual(["North Street", "Tea"]);
});
