// Chromium runs the example's till, signs in at oidc-provider, and reaches the daemon over TLS. The tokens last one
// second, so the page renews them all the time.
import { execFileSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";
import { MovableClock } from "../testing/clock-shift.js";
import { freePort } from "../testing/free-port.js";
import { duringOutage, OUTAGES } from "../testing/http-outage.js";
import { createNode } from "../testing/nodes.js";
import { textOfFile } from "../testing/repository-files.js";

const importExample = (name: string) => import(new URL(`../../../../examples/web-till/${name}`, import.meta.url).href);

const TOKEN = /eyJ[\w-]+\.eyJ|refresh_token/;

it("the guide's recipe is the example's code", () => {
  expect(textOfFile("docs/guides/login.md")).toContain(textOfFile("examples/web-till/page/session.js"));
});

it.runIf(hasChromium)("sales arrive after a renewal, a key rotation, an outage and a sign-out", async () => {
  const [node, port, url] = [await createNode(), await freePort(), `http://127.0.0.1:${await freePort()}`];
  const tillUrl = `https://127.0.0.1:${port}/`;
  const issuer = (await importExample("issuer.mjs")).createIssuer({ url, tillUrl, tokenSeconds: 1 });
  await issuer.start();
  onTestFinished(() => issuer.stop());
  await (await importExample("deploy.mjs")).deploy(node.directory, { port, issuer: url });
  const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=127.0.0.1 -keyout key.pem -out cert.pem";
  execFileSync("openssl", request.split(" "), { cwd: node.directory, stdio: "ignore" });
  await node.editConfig((text) => text.replace("[sync]", '[sync]\ntls_cert = "cert.pem"\ntls_key = "key.pem"'));
  const clock = new MovableClock(0);
  node.clock = clock;
  await node.start();
  await node.json("schema", "apply", join(node.directory, "www/kinds.json"));
  await node.json("history", "on");

  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const context = await browser.newContext({ ignoreHTTPSErrors: true });
  context.setDefaultTimeout(100_000);
  const tokens = new Set<string>();
  context.on("response", (response) => {
    const { authorization } = response.request().headers();
    if (authorization && response.ok()) tokens.add(authorization);
  });
  const page = await context.newPage();
  // An interrupted renewal would lose the rotated refresh token, and so sign the user out.
  await page.exposeFunction("stopIssuer", () => issuer.stop());
  const stopIssuer = () => page.evaluate('navigator.locks.request("token", () => stopIssuer())');
  const click = (name: string) => page.getByRole("button", { name }).click();
  const signIn = async (user: string): Promise<void> => {
    await click("Sign in");
    await page.getByRole("link", { name: user }).click();
    await page.getByRole("heading", { name: user }).waitFor();
  };
  const countSales = async (): Promise<number> => (await node.export()).split('"soldAt"').length - 1;
  const sell = async (): Promise<void> => {
    const before = await countSales();
    await click("Tea");
    await expect.poll(countSales).toBe(before + 1);
    await page.getByText("No unsent sales").waitFor();
  };
  const stored = async (): Promise<string> => JSON.stringify((await context.storageState({ indexedDB: true })).origins);

  await page.goto(tillUrl);
  await signIn("ann");
  while (tokens.size < 3) await sell();
  if (process.env.CONCORDAT_SCREENSHOTS)
    await page.screenshot({ path: join(process.env.CONCORDAT_SCREENSHOTS, "web-till.png") });

  const savedKey = async (): Promise<string> =>
    JSON.parse(await readFile(join(node.directory, "data/issuer-keys.json"), "utf8")).keys[0].kid;
  const firstKey = await savedKey();
  await stopIssuer();
  await issuer.start();
  while ((await savedKey()) === firstKey) await sell();

  await stopIssuer();
  clock.secondsAhead = 3_600;
  await node.restart();
  await page.reload();
  await sell();

  const sold = await countSales();
  await context.route("**/sync", (route) => route.abort());
  await click("Cake");
  await page.getByText("1 unsent").waitFor();
  expect(await stored()).toMatch(TOKEN);
  await Promise.all([page.waitForEvent("load"), click("Sign out")]);
  expect(await stored()).not.toMatch(TOKEN);
  expect(await stored()).toContain("Cake");

  await context.unrouteAll();
  await issuer.start();
  await node.stop();
  clock.secondsAhead = 0;
  await node.start();
  await signIn("bob");
  await page.getByRole("listitem").first().waitFor();
  await click("Sign out");
  await click("End session");
  expect(await countSales()).toBe(sold);
  await signIn("ann");
  await expect.poll(() => node.export()).toContain("Cake");
  expect(new Set((await node.run("history", "--json")).stdout.match(/user (ann|bob)/g))).toEqual(new Set(["user ann"]));

  // The next issuer has no end_session_endpoint, and the page passes the module's optional settings.
  await context.route("**/openid-configuration", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, json: { ...(await response.json()), end_session_endpoint: undefined } });
  });
  const settings = {
    issuer: url,
    clientId: "till",
    scope: "openid",
    userClaim: "shop",
    extraQueryParams: { audience: "pos" },
  };
  await context.route("**/settings.json", (route) => route.fulfill({ json: settings }));
  await page
    .evaluate('navigator.locks.request("token", () => new Promise(() => location.reload()))')
    .catch(() => undefined);
  await page.getByText('the client was opened for "7"').waitFor();
  await Promise.all([page.waitForEvent("load"), click("Sign out")]);
  expect(await page.getByRole("heading", { name: "ann" }).count()).toBe(0);
  await Promise.all([page.waitForRequest(/audience=pos/), click("Sign in")]);
});

it.runIf(hasChromium)("the page opens at any path without its node, however the connection fails", async () => {
  const [node, port, issuer] = [await createNode(), await freePort(), `http://127.0.0.1:${await freePort()}`];
  await (await importExample("deploy.mjs")).deploy(node.directory, { port, issuer });
  await node.start();
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  page.setDefaultTimeout(100_000);
  await page.goto(`http://127.0.0.1:${port}`);
  await page.evaluate("navigator.serviceWorker.ready.then(() => {})");
  await node.stop();
  for (const outage of OUTAGES)
    await duringOutage(port, outage, async () => {
      await page.goto(`http://127.0.0.1:${port}/sales?after=${outage}`);
      await page.getByRole("button", { name: "Sign in" }).waitFor();
    });
});
