// Creates a project from the tarballs, and follows the ten-minute tutorial. Two tills sell while their link and then
// their node are down. Every screen is checked for accessibility.
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { hasChromium, launchChromium } from "../../../apps/node/test/testing/chromium.js";
import { duringOutage } from "../../../apps/node/test/testing/http-outage.js";
import { editFile, freePortRange, PATIENCE, StarterProject } from "./testing/starter-project.js";
import { cashUp, openDevice, openTill, review, see, sell, signIn, tap } from "./testing/starter-screens.js";

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });

let project: StarterProject;

beforeAll(async () => {
  const parent = await mkdtemp(join(tmpdir(), "starter-"));
  project = await StarterProject.create(parent);
  return () => rm(parent, { recursive: true, force: true });
});

/** Returns the attributes of the entries in a node's directory that have the given values. */
const readEntries = async (directory: string, values: object): Promise<Record<string, unknown>[]> => {
  const lines = (await project.run(`node_modules/.bin/concordat export -c ${directory}`)).trim().split("\n");
  const entries = lines.map((line) => JSON.parse(line).attributes ?? {});
  return entries.filter((entry) => Object.entries(values).every(([name, value]) => entry[name] === value));
};

it.runIf(hasChromium)("headquarters gets each sale once, after outages and an upgrade", async () => {
  const port = await freePortRange(5);
  const urlAt = (offset: number): string => `http://127.0.0.1:${port + offset}`;
  const chain = project.start("npm run dev", { PORT: String(port) });
  await chain.printed("Quit.");
  expect(chain.output()).not.toMatch(/^\w+_\w+: /m);
  const startedAt = new Date().toISOString();
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const [ann, bob] = [await openTill(browser, urlAt(1)), await openTill(browser, urlAt(1))];
  await review(ann, "welcome");
  await signIn(ann, "north-1");
  await tap(bob, "Sign in");
  await see(bob, "Demonstration issuer");
  await review(bob, "issuer");
  await bob.getByRole("link", { name: "north-2" }).click();
  await see(ann, "Who is selling?");
  await review(ann, "cashier");
  await tap(ann, "Ann");
  await tap(bob, "Bob");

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
  await tap(bob, "Refund", "Confirm");
  for (const text of ["Unpaid", "Refunded", "€5.80"]) await see(bob, text);
  await review(bob, "sales");
  await tap(ann, "Stock", "Lemonade");
  await ann.getByLabel("Quantity").fill("2");
  await review(ann, "transfer");
  await tap(ann, "Send to South Quay", "Orange juice");
  await ann.getByLabel("Quantity").fill("12");
  await tap(ann, "Delivery", "Orange juice", "Waste");
  await see(ann, "51 in stock");
  await see(ann, "Pending");
  await review(ann, "stock");
  for (const till of [ann, bob]) await see(till, "all sent");

  // Each till works alone without its node. The port refuses connections, and then does not answer.
  await chain.press("N", "is down");
  for (const till of [ann, bob]) {
    await sell(till, "Green tea");
    await till.reload();
    await see(till, "Offline · 1 unsent");
  }
  // A scanner types while the tapped product has the focus. The SKU 999 does not exist.
  await tap(ann, "Flat white");
  await ann.keyboard.type("1001\n999\n1005\n1009\n");
  for (const text of ["Charge €16.90", "Lemonade"]) await see(ann, text);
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
  await Promise.all([bob.waitForEvent("load"), project.applyTutorialDiffs()]);
  await see(bob, "Offline · 3 unsent");
  await see(ann, "Online · all sent");
  const hasUpdate = () => ann.evaluate("navigator.serviceWorker.ready.then(({ waiting }) => waiting !== null)");
  await expect.poll(hasUpdate, PATIENCE).toBe(true);
  await tap(bob, "Green tea", "Charge");
  await bob.getByLabel("Take away").check();
  await tap(bob, "Cash");
  await tap(ann, "Charge");
  expect(await ann.getByLabel("Take away").count()).toBe(0);
  // Requests that coincide with the switch must not keep the former service worker alive.
  await ann.evaluate('setInterval(() => fetch("/missing"), 5)');
  await Promise.all([ann.waitForEvent("load"), tap(ann, "Cash")]);

  // The till leaves a release that fails to start, without a reload by hand.
  const [file, fault] = [join(project.directory, "till/queries.ts"), 'JSON.parse("{");\n'];
  await Promise.all([bob.waitForEvent("pageerror"), editFile(file, "export", `${fault}export`)]);
  await see(bob, "Starting the till");
  await review(bob, "broken");
  await editFile(file, fault, "");

  // Bob's sales prevent a sign-out, and survive a change of cashier. His payment for the soup comes second.
  await tap(bob, "Bob", "Sign this till out", "Sign out");
  await see(bob, "Some sales exist only on this tablet");
  await review(bob, "sign-out");
  await tap(bob, "Close", "Ann");
  await see(bob, "4 unsent");
  await bob.context().unrouteAll();
  await see(bob, "A cash payment of €5.90 was not recorded");
  await review(bob, "notice");
  await tap(bob, "Review");
  await see(bob, "1 × Tomato soup");
  await review(bob, "rejection");
  await tap(bob, "Discard");
  await bob.getByRole("alert").waitFor({ state: "hidden" });

  expect(chain.output()).not.toContain("Paid orders");
  await chain.press("n", "9 from north");
  await see(ann, "34 left");
  const cleo = await openTill(browser, urlAt(2));
  await signIn(cleo, "south-1");
  await tap(cleo, "Cleo");
  await see(cleo, "42 left");

  // The owner waits for the tills that have not cashed up.
  await tap(ann, "Cash-up", "Today");
  await ann.getByLabel("Counted cash").fill("13");
  await see(ann, "The cash is €0.60 short");
  await review(ann, "cash-up-dialog");
  await tap(ann, "Close the day");
  await ann.getByRole("button", { name: /^Today.*Cashed up/ }).waitFor();
  await sell(ann, "Lemonade", "Pay later");
  await tap(ann, "Sales", "1 × Lemonade", "Card", "Cash-up");
  await see(ann, "1 receiptNext day€3.40");
  await review(ann, "cash-up");
  const owner = await openDevice(browser, urlAt(3));
  await see(owner, "Sign in");
  await review(owner, "owner-welcome");
  await signIn(owner, "owner");
  for (const text of ["Waiting for 2 of 3 tills", "South Quay · Counter", "A cash payment of €5.90"])
    await see(owner, text);
  await review(owner, "owner-incomplete");
  for (const till of [bob, cleo]) await cashUp(till);
  await see(owner, "Waiting for 1 of 3 tills");
  // Bob's till is also the only one left while its cash-up is on the way. The page then offers two write-offs.
  await expect.poll(() => owner.getByRole("button", { name: "Write off" }).count(), PATIENCE).toBe(1);
  await tap(owner, "Write off");
  await review(owner, "owner-write-off");
  await tap(owner, "Confirm");
  for (const text of ["Final, with 1 write-off", "Written off by", "The cash is €0.60 short"]) await see(owner, text);
  await review(owner, "owner-complete");

  await chain.press("q");
  expect(await chain.closed).toEqual([0, null]);
  await cleo.reload();
  await sell(cleo, "Lemonade");

  const north = await readEntries("data/headquarters", { area: "north" });
  const ofKind = (name: string) => north.filter(({ kind }) => kind === name);
  expect(
    ofKind("order")
      .filter(({ changedAt }) => String(changedAt) >= startedAt)
      .map(({ status }) => status)
      .sort(),
  ).toEqual([...Array(10).fill("paid"), "refunded"]);
  expect(ofKind("order").filter(({ takeaway }) => takeaway)).toHaveLength(1);
  expect(
    ofKind("stock")
      .map(({ quantity }) => quantity)
      .sort(),
  ).toEqual([34, 37, 38, 39, 39, 39, 39, 40, 40, 40, 40, 51]);
  // Both the node and the till have reported the payment.
  expect(ofKind("rejection")).toMatchObject([{ till: "north-2" }, { till: "north-2" }]);
});

it("the project passes its own tests", async () => {
  expect(await project.run("npm test")).toContain("passed");
});

it("an attribute with a default breaks no types, whichever kind gets it", async () => {
  const file = join(project.directory, "shared/kinds.ts");
  const schema = await readFile(file, "utf8");
  onTestFinished(() => writeFile(file, schema));
  await writeFile(file, schema.replace(/^ {2}\w+: \{$/gm, '$& remark: { type: "string", default: "" },'));
  await project.run("npm run check");
});

it("a computer's root certificate vouches for no other name, and for no IP address", async () => {
  await project.run("sh deploy/make-root.sh till.north.internal data/tls");
  const isTrusted = (name: string) =>
    project
      .run(
        `cd data/tls && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /O=Test \
          -addext subjectAltName=${name} -CA root.crt -CAkey root.key -keyout leaf.key -out leaf.crt`,
      )
      .then(() => project.run("openssl verify -CAfile data/tls/root.crt data/tls/leaf.crt").then(Boolean, () => false));
  expect(await isTrusted("DNS:till.north.internal")).toBe(true);
  for (const name of ["DNS:example.com", "IP:127.0.0.1", "IP:::1"]) expect(await isTrusted(name), name).toBe(false);
});
