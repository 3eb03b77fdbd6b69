// Follows "Run a real chain" from the tarballs, with the commands that the page prints. Two tills sell through a change
// of cashier, an upgrade, an expired token, a replaced shop and a restored headquarters. The owner's page must then
// equal the test's own ledger. Each computer is a directory, and each host name leads to a port on loopback.
import { spawnSync } from "node:child_process";
import { chmod, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import type { Browser, Page } from "playwright-core";
import { expect, it, onTestFinished, vi } from "vitest";
import { hasChromium, launchChromium } from "../../../apps/node/test/testing/chromium.js";
import { freePort } from "../../../apps/node/test/testing/free-port.js";
import { ChainComputer } from "./testing/chain-computer.js";
import { editFile, PATIENCE, StarterProject, TIME_ZONE } from "./testing/starter-project.js";
import { cashUp, openDevice, openTill, review, see, sell, signIn, tap } from "./testing/starter-screens.js";

const PAGE = await readFile(new URL("../../../examples/starter/deploy/README.md", import.meta.url), "utf8");
const [TILL_URL, OWNER_URL] = ["https://till.north.internal/", "https://hq.example.com/"];
const SLOW_POLL = { ...PATIENCE, interval: 3_000 };

const PROGRAMS = ["age-keygen", "caddy", "certutil", "git", "openssl", "systemd-analyze"];
const hasPrograms = hasChromium && PROGRAMS.every((name) => spawnSync("which", [name]).status === 0);

/** Returns a code block of the page, by its section and its position there. */
const block = (heading: string, index = 0): string => {
  const section = PAGE.split(/^##+ /m).find((text) => text.startsWith(`${heading}\n`)) ?? "";
  const code = [...section.matchAll(/```\w+\n([^`]*)```/g)][index]?.[1];
  return code?.replace(/^ {3}/gm, "") ?? expect.unreachable(`"${heading}" has no block ${index}.`);
};

const euros = (cents: number): string => `€${(cents / 100).toFixed(2)}`;

/** Starts the demonstration issuer behind HTTPS, with tokens that expire during the test. */
const startIssuer = async (project: StarterProject, directory: string) => {
  const [port, httpsPort] = [await freePort(), await freePort()];
  const url = `https://localhost:${httpsPort}`;
  const accounts = [
    ...["north-1", "north-2"].map((till) => ({ name: till, claims: { till }, pageUrl: TILL_URL })),
    { name: "owner", claims: { roles: ["owner"] }, pageUrl: OWNER_URL },
  ];
  const program = `import Provider from "oidc-provider";
    import { createIssuer } from "./demo/issuer.mjs";
    await createIssuer(Provider, ${JSON.stringify({ url, port, accounts, tokenSeconds: 20 })}).start();
    console.log("Started.");`;
  await project.start('node --input-type=module -e "$PROGRAM"', { PROGRAM: program }).printed("Started.");

  await project.run(`sh deploy/make-root.sh localhost ${directory} && chmod -R a+rX ${directory}`);
  const env = { PAGE_HOST: "localhost", PORT: `${port}`, HTTPS_PORT: `${httpsPort}` };
  const home = { XDG_DATA_HOME: directory, XDG_CONFIG_HOME: directory };
  await project.start("caddy run --config deploy/Caddyfile", { ...env, ...home }).printed("serving initial");
  return { url, plainUrl: `http://127.0.0.1:${port}`, root: join(directory, "root.crt") };
};

/** Launches a Chromium that trusts these root certificates, and resolves only these hosts. */
const launchBrowser = async (home: string, roots: string[], portsByHost: Record<string, string>): Promise<Browser> => {
  const imports = roots.map((root) => `certutil -d sql:.pki/nssdb -A -t C,, -n ${root} -i ${root}`);
  await new StarterProject(home).run(["mkdir -p .pki/nssdb", ...imports].join(" && "));
  const rules = Object.entries(portsByHost).map(([host, port]) => `MAP ${host} 127.0.0.1:${port}`);
  vi.stubEnv("HOME", home);
  const flags = ["--no-proxy-server", `--host-resolver-rules=${rules}, MAP localhost 127.0.0.1, MAP * ~NOTFOUND`];
  const browser = await launchChromium(flags).finally(() => vi.unstubAllEnvs());
  onTestFinished(() => browser.close());
  return browser;
};

/** Creates the project, the issuer and two empty computers. */
const createWorld = async () => {
  const base = await mkdtemp(join(tmpdir(), "real-chain-"));
  onTestFinished(() => rm(base, { recursive: true, force: true }), PATIENCE.timeout);
  await chmod(base, 0o755);
  const project = await StarterProject.create(base);
  const loopback = "admin off\ndefault_bind 127.0.0.1\nhttps_port {$HTTPS_PORT}";
  await editFile(join(project.directory, "deploy/Caddyfile"), "admin off", loopback);
  await project.run(`git init --bare -b main ${base}/chain.git`);
  const issuer = await startIssuer(project, join(base, "tls"));

  const createComputer = async (name: string) => {
    const env = { PORT: `${await freePort()}`, HTTPS_PORT: `${await freePort()}`, NODE_EXTRA_CA_CERTS: issuer.root };
    return new ChainComputer(join(base, name), env);
  };
  const [hq, north] = [await createComputer("hq"), await createComputer("north")];
  const [keys, origin] = [join(base, "keys"), `repl://127.0.0.1:${await freePort()}`];
  const localize = (commands: string): string =>
    commands
      .replaceAll("~/chain-keys", keys)
      .replace("https://git.example.com", base)
      .replace("https://login.example.com/realms/chain", issuer.url)
      .replace("repl://hq.example.com:8444", origin)
      .replace("Europe/Berlin", TIME_ZONE)
      .replace(/^scp (.*) root@[\w.]+:/gm, "cp $1 ");

  return {
    project,
    issuer,
    hq,
    north,
    keys,
    origin,
    /** Runs commands on the workstation. Their absolute paths are those of `target`. */
    atWorkstation: (commands: string, target = hq) => project.run(`set -e\n${localize(target.relocate(commands))}`),
    at: (computer: ChainComputer, commands: string) => computer.run(localize(commands), block("Open a shell")),
    install: (computer: ChainComputer) => computer.run(localize(block("Install a computer"))),
    launchBrowser: () =>
      launchBrowser(base, [issuer.root, `${keys}/hq/root.crt`, `${keys}/north/root.crt`], {
        [new URL(OWNER_URL).host]: hq.env.HTTPS_PORT,
        [new URL(TILL_URL).host]: north.env.HTTPS_PORT,
      }),
  };
};

const readTokens = (till: Page): Promise<{ access_token: string; refresh_token: string }> =>
  till.evaluate('JSON.parse(Object.entries(localStorage).find(([key]) => key.startsWith("oidc.user"))[1])');

const findInvitation = (output: string): string => /cj1_\S+/.exec(output)?.[0] ?? expect.unreachable(output);

it.runIf(hasPrograms)(
  "the owner's page equals a ledger after a chain's first month",
  { timeout: 1_800_000 },
  async () => {
    const world = await createWorld();
    const { project, issuer, hq, north, at, atWorkstation, install } = world;
    const start = block("Start a computer");

    await atWorkstation(block("Prepare your workstation"));
    await atWorkstation(block("Set up headquarters"));
    await install(hq);
    expect(await at(hq, "systemd-analyze verify deploy/*.service 2>&1")).toBe("");
    await at(hq, start);
    const priceList = join(hq.root, "root/products.csv");
    await writeFile(priceList, block("Import a price list"));
    await at(hq, block("Import a price list", 1));
    const invitation = findInvitation(await at(hq, block("Add a shop")));
    await atWorkstation(block("Add a shop", 1).replace("cj1_…", invitation), north);
    await install(north);
    await expect(at(north, `VITE_ISSUER=${issuer.plainUrl} npm start`)).rejects.toThrow("demonstration issuer");
    await at(north, start);
    await at(hq, block("Enter the opening stock"));

    const browser = await world.launchBrowser();
    const [counter, window] = [await openTill(browser, TILL_URL), await openTill(browser, TILL_URL)];
    const tills = [counter, window];
    await signIn(counter, "north-1");
    await signIn(window, "north-2");
    for (const till of tills) await tap(till, "Ann");
    const firstToken = (await readTokens(counter)).access_token;
    const request = (computer: ChainComputer, path: string, token: string, init?: RequestInit) =>
      fetch(`http://127.0.0.1:${computer.env.PORT}${path}`, {
        ...init,
        headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
      });
    for (const path of ["report", "lines"])
      for (const token of ["", firstToken])
        expect((await request(hq, `/api/${path}/2026-03-29`, token)).status).toBe(401);

    const ledger: { till: string; cashier: string; method: string; name: string; total_cents: number }[] = [];
    const tea = { till: "north-1", cashier: "Ann", method: "cash", name: "Green tea", total_cents: 290 };
    const cake = { till: "north-2", cashier: "Ann", method: "card", name: "Carrot cake", total_cents: 450 };
    const sellAtBoth = async (status: string): Promise<void> => {
      await sell(counter, tea.name, "Cash");
      await sell(window, cake.name, "Card");
      ledger.push({ ...tea }, { ...cake });
      for (const till of tills) await see(till, status);
    };
    const untilSent = async (): Promise<void> => {
      for (const till of tills) await see(till, "Online · all sent");
      await at(north, "npx concordat unsent --wait 3m");
    };
    await sellAtBoth("Online · all sent");

    // The cashier changes while the node is down, and both cashiers' sales are in one queue.
    await at(north, "systemctl stop chain");
    await sellAtBoth("1 unsent");
    await tap(counter, "Ann", "Bob");
    tea.cashier = "Bob";
    await sellAtBoth("2 unsent");

    // The upgrade starts that node again.
    await editFile(join(project.directory, "till/screens/sell.tsx"), "Tap a product", "Scan a product");
    await project.applyTutorialDiffs();
    await atWorkstation('git commit -am "Sell to take away" && git push');
    for (const computer of [hq, north]) await at(computer, block("Upgrade"));
    for (const till of tills) await see(till, "Scan a product");

    const useFirstToken = async () =>
      (await request(north, "/sync", firstToken, { method: "POST", body: "{}" })).text();
    await expect.poll(useFirstToken, SLOW_POLL).toContain("expired");
    await sellAtBoth("Online · all sent");

    // The shop's computer fails with sales that are neither at headquarters nor in its backup.
    await untilSent();
    await at(north, `npx concordat pause ${world.origin}`);
    await sellAtBoth("Online · all sent");
    await north.loseAllButBackups();
    await sellAtBoth("1 unsent");
    const nextInvitation = findInvitation(await at(hq, block("Replace a shop's computer")));
    await editFile(join(world.keys, "north/settings.env"), invitation, nextInvitation);
    await atWorkstation(block("Replace a shop's computer", 1), north);
    await install(north);
    await at(north, block("Replace a shop's computer", 2));
    await at(north, start);
    await untilSent();

    // The backup of headquarters lacks the new price and the new area.
    await editFile(priceList, "290", "310");
    await at(hq, block("Import a price list", 1));
    tea.total_cents = 310;
    await writeFile(join(hq.root, "root/coast.csv"), "sku,name,category,cents\n77,Crab roll,Lunch,800\n");
    await at(hq, block("Add an area"));
    for (const text of ["€3.10", "Crab roll"]) await see(counter, text);
    await sellAtBoth("Online · all sent");
    await untilSent();

    await hq.loseAllButBackups();
    await sellAtBoth("Online · all sent");
    await atWorkstation(block("Replace headquarters"));
    await install(hq);
    await at(hq, block("Replace headquarters", 1));
    await at(hq, start);
    await expect.poll(() => at(hq, "npx concordat members"), SLOW_POLL).toMatch(/north +online +all/);
    await at(hq, block("Replace headquarters", 2));
    const products = await at(hq, "npx concordat entry list --kind product");
    expect(products.match(/(?<="cents": ?)\d+/g)?.sort()).toEqual(["310", "450", "800"]);
    const owner = await openDevice(browser, OWNER_URL);
    await signIn(owner, "owner");
    await see(owner, "Headquarters was restored from a backup");
    await review(owner, "owner-restored");
    await tap(owner, "Finish the restore", "Confirm");
    await see(owner, "Waiting for 2 of 2 tills");

    // The tills cash up while the shop is cut off.
    await untilSent();
    await at(north, `npx concordat pause ${world.origin}`);
    await sellAtBoth("Online · all sent");
    for (const opening of [40, 25]) await see(counter, `${opening - ledger.length / 2} left`);
    await tap(window, "Sales", "1 × Carrot cake", "Refund", "Confirm");
    for (const till of tills) await cashUp(till);
    for (const till of tills) await see(till, "Online · all sent");
    for (const text of ["Waiting for 2 of 2 tills", "North Street · Counter", "North Street · Window"])
      await see(owner, text);
    await at(north, `npx concordat resume ${world.origin}`);
    for (const text of ["Yes, but the cash differs", "Nothing was rejected"]) await see(owner, text);

    const paidBy = (method: string): number =>
      ledger.filter((sale) => sale.method === method).reduce((sum, sale) => sum + sale.total_cents, 0);
    const [cash, card, refunds] = [paidBy("cash"), paidBy("card"), cake.total_cents];
    const cells = [euros(cash), `${euros(card)} ${euros(refunds)} refunded`, euros(cash + card - refunds)];
    expect(
      (await owner.getByRole("region", { name: "Takings by shop" }).getByRole("cell").allTextContents()).map((text) =>
        text.trim(),
      ),
    ).toEqual(cells);
    const [download] = await Promise.all([owner.waitForEvent("download"), tap(owner, "Export CSV")]);
    const rows = parse(await readFile(await download.path()), { bom: true, columns: true, cast: true });
    expect(rows).toMatchObject([...ledger, { ...cake, total_cents: -refunds }]);

    // A withdrawn product leaves the tills, and a shop trades until the day on which it closes.
    await writeFile(priceList, block("Withdraw a product"));
    await at(hq, block("Close a shop").replace("2027-06-30", "$(date +%F)"));
    await at(hq, block("Import a price list", 1));
    await tap(counter, "Stock");
    await see(counter, "Withdrawn");
    await tap(counter, "Sell");
    await see(counter, tea.name);
    expect(await counter.getByText(cake.name).count()).toBe(0);

    // A lost tablet is locked out, and cannot become another till without a sign-out.
    await at(hq, block("Lock out a lost tablet"));
    await see(window, "This till cannot send its sales");
    await signIn(window, "north-1");
    await see(window, 'This tablet is the till "north-2"');

    // Signing out revokes the newest refresh token, and not only the session.
    await tap(counter, "Bob", "Sign this till out");
    const [revocation] = await Promise.all([counter.waitForRequest(/revocation/), tap(counter, "Sign out")]);
    const refreshToken = new URLSearchParams(revocation.postData() ?? "").get("token") ?? "";
    await see(counter, "End session");
    const body = new URLSearchParams({ client_id: "till", grant_type: "refresh_token", refresh_token: refreshToken });
    expect(await (await fetch(`${issuer.plainUrl}/token`, { method: "POST", body })).json()).toMatchObject({
      error: "invalid_grant",
    });
    await tap(counter, "End session");
    await see(counter, "Set up this till");
  },
);
