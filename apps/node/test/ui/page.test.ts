import { once } from "node:events";
import { createServer } from "node:net";
import type { RuleJson } from "@concordat/daemon";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { barriersOnAnyScreen } from "../testing/barriers.js";
import { hasChromium, launchChromium } from "../testing/chromium.js";
import { eventually } from "../testing/eventually.js";
import { fetchOnce, type HttpAnswer } from "../testing/http.js";
import { converge, TestNode } from "../testing/node.js";
import { createNodes } from "../testing/nodes.js";
import { labelOf, sectionLink, showNode, showSection } from "../testing/page.js";
import { type RunningUi, startUi } from "../testing/ui.js";

/** How long to wait for the web UI to show the node's state. This allows for one poll on a busy machine. */
const SHOWN_MS = 60_000;

describe.runIf(hasChromium)("the Overview, Nodes and Settings sections", () => {
  let [a, b]: TestNode[] = [];
  let ui: RunningUi;
  let browser: Browser;
  let context: BrowserContext;
  let page: Page;
  let onlyOnB = "";
  /** The browser's console messages, which include content security policy violations. */
  const complaints: string[] = [];

  /** Starts two partner daemons in different domains, and opens the web UI of the second. */
  beforeAll(async () => {
    [a, b] = await Promise.all([TestNode.create(), TestNode.create()]);
    await a.addPartner(b);
    await b.addPartner(a);
    await Promise.all([a.start(), b.start()]);
    await create(a, { title: "of A" });
    onlyOnB = await create(b, { title: "only on B" });
    await b.linkIs(a, "domain-mismatch");
    [ui, browser] = await Promise.all([startUi(b, "--no-open"), launchChromium()]);
    context = await browser.newContext({ permissions: ["clipboard-read", "clipboard-write"] });
    context.setDefaultTimeout(SHOWN_MS);
    page = await context.newPage();
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning") complaints.push(message.text());
    });
    page.on("pageerror", (error) => complaints.push(error.message));
    page.on("request", (request) => {
      if (!request.url().startsWith(`http://127.0.0.1:${ui.port}/`)) complaints.push(`asked for ${request.url()}`);
    });
    await page.goto(ui.url);
  });

  afterAll(async () => {
    await browser?.close();
    await ui?.stop();
    await Promise.all([a?.destroy(), b?.destroy()]);
  });

  const said = (text: string | RegExp) => page.getByText(text).first().waitFor();
  const verdictIs = async (name: string): Promise<void> => {
    await showSection(page, "Overview");
    await page.getByRole("heading", { level: 2, name }).waitFor();
  };
  const replaceButton = () => page.getByRole("button", { name: /^Replace the data on / });

  it("shows a problem with its explanation, its remedy and the command to run", async () => {
    await page
      .getByRole("heading", { level: 2, name: `Attention: ${a?.origin} belongs to a different domain` })
      .waitFor();
    await said("Domain mismatch");
    await said(`concordat refresh-replication-consumer --from ${a?.origin}`);
    expect(await page.title()).toBe(`Attention: ${b?.origin}`);
    expect(page.url()).toBe(ui.url.split("#")[0]);
  });

  it("keeps the session after a reload, and rejects a second use of the link", async () => {
    await page.reload();
    await said("Domain mismatch");
    const stranger = await browser.newPage();
    await stranger.goto(ui.url);
    await stranger.getByText("This link is no longer valid").waitFor();
    await stranger.getByText("concordat ui", { exact: true }).waitFor();
    expect(await stranger.getByRole("table").count()).toBe(0);
    await stranger.close();
  });

  it("opens a dialog with Enter, closes it with Escape, and restores focus", async () => {
    await showNode(page, a);
    const button = replaceButton();
    await button.focus();
    await page.keyboard.press("Enter");
    await page.getByRole("dialog", { name: /^Replace the data on / }).waitFor();
    await page.keyboard.press("Escape");
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect(await button.evaluate((element) => element === element.ownerDocument.activeElement)).toBe(true);
  });

  it("passes accessibility checks while showing a partner problem, in both colour schemes and on narrow and wide screens", async () => {
    expect(await barriersOnAnyScreen(page)).toEqual([]);
  });

  it("refreshes from a partner, and asks before it discards entries", async () => {
    await replaceButton().click();
    const question = page.getByRole("dialog", { name: /^Replace the data on / });
    await question.getByRole("button", { name: "Replace data" }).click();
    const warning = page.getByRole("dialog", { name: "1 entry only on this node" });
    await warning.getByText(onlyOnB).waitFor();
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await warning.getByText(`--from ${a?.origin} --discard-local-changes`).waitFor();
    if (b) expect(await readEntry(b, onlyOnB)).toMatchObject({ attributes: { title: "only on B" } });
    await warning.getByRole("button", { name: "Discard them and replace" }).click();
    await said(/Copied 1 entry .* discarded 1 entry that only this node had \(saved to .*discarded-.*\.ndjson\)/);
    await verdictIs(`In sync with ${a?.origin}, holding 1 entry.`);
    if (a && b) await equal(a, b);
  });

  it("shows both sides of a conflict with a command for each choice, and resolves it", async () => {
    if (!a || !b) return;
    const uuid = await create(a, { title: "first" });
    await equal(a, b);
    await write(b, "POST", "/v1/admin/pause", { origin: a.origin });
    await write(a, "PATCH", `/v1/entries/${uuid}`, { attributes: { title: "by a" } });
    await write(b, "PATCH", `/v1/entries/${uuid}`, { attributes: { title: "by b" } });
    await write(b, "POST", "/v1/admin/resume", { origin: a.origin });
    await equal(a, b);
    await showSection(page, "Conflicts 1");
    const card = page.getByRole("article", { name: "overwrite conflict on title" });
    for (const text of ["by a", "by b"]) await card.locator("pre", { hasText: text }).waitFor();
    expect(await card.locator("mark").allInnerTexts()).toEqual(["b", "a"]);
    await card.getByText("Equivalent command").click();
    const command = `concordat conflicts resolve overwrite.${uuid}.title --keep loser`;
    await card.getByRole("button", { name: `Copy: ${command}` }).click();
    expect(await page.evaluate("navigator.clipboard.readText()")).toBe(command);
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await card.focus();
    await page.keyboard.press("2");
    await card.waitFor({ state: "detached" });
    await said("Resolved a conflict: Use by a.");
    await said("There are no conflicts");
    await expect.poll(() => sectionLink(page, "Conflicts").textContent()).toBe("Conflicts ");
    await converge(a, b);
    for (const node of [a, b]) {
      expect(await readEntry(node, uuid)).toMatchObject({ attributes: { title: "by a" } });
    }
  });

  it("shows the errors in the configuration file when reloading it", async () => {
    if (!b) return;
    const before = await b.config();
    await b.writeConfig(`${before}\nlog_levl = "info"\n`);
    await showNode(page);
    await page.getByRole("button", { name: "Reload configuration…" }).click();
    const dialog = page.getByRole("dialog", { name: "Reload the configuration" });
    await dialog.getByText(/log_levl/).waitFor();
    await dialog.getByRole("button", { name: "Reload", exact: true }).click();
    await dialog.getByText("The configuration was not reloaded").waitFor();
    await dialog.getByRole("button", { name: "Close" }).click();
    await b.writeConfig(before);
  });

  it("shows how many entries violate a schema setting before saving it, and can edit and remove the attribute", async () => {
    const settings = async () =>
      (await b?.ask<RuleJson[]>("GET", "/v1/admin/rules"))?.map((one) => [one.name, ...one.rules]);
    if (!b) return;
    const shirt = await create(b, { kind: "shirt" });
    await showSection(page, "Settings");
    await said("The schema is empty");
    await page.getByRole("button", { name: "Add attribute…" }).click();
    const dialog = page.getByRole("dialog");
    await dialog.getByRole("textbox", { name: "Kind" }).fill("shirt");
    await dialog.getByRole("textbox", { name: "Attribute" }).fill("size");
    await dialog.getByLabel("Type", { exact: true }).selectOption("string");
    await dialog.getByRole("checkbox", { name: "Required" }).check();
    await dialog.getByText("concordat schema set shirt.size type=string required").waitFor();
    await dialog.getByRole("button", { name: "Save" }).click();
    await said("1 entry violates these settings");
    expect(await settings()).toEqual([]);
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await dialog.getByRole("button", { name: "Save anyway" }).click();
    await page.getByRole("row", { name: /size.*string.*Required/ }).waitFor();

    await page.getByRole("button", { name: "Edit… shirt.size" }).click();
    await dialog.getByRole("checkbox", { name: "Required" }).uncheck();
    await dialog.getByLabel("Default").fill("42");
    await dialog.getByRole("button", { name: "Save" }).click();
    await page.getByRole("row", { name: /size.*Default: 42/ }).waitFor();
    expect(await settings()).toEqual([["shirt.size", "default=42", "type=string"]]);

    await page.getByRole("button", { name: "Edit… shirt.size" }).click();
    await dialog.getByLabel("Default").fill("");
    await dialog.getByRole("button", { name: "Save" }).click();
    // The shirt is older than the default, and would lose its size.
    await dialog.getByText(`Cannot remove the default of shirt.size, because entries such as ${shirt}`).waitFor();
    // The browser logs the rejected request. The last test reports any further rejection.
    await expect.poll(() => complaints.at(-1)).toContain("status of 422");
    complaints.pop();
    expect(await settings()).toEqual([["shirt.size", "default=42", "type=string"]]);
    await write(b, "PATCH", `/v1/entries/${shirt}`, { attributes: { size: "42" } });
    await dialog.getByRole("button", { name: "Save" }).click();
    await expect.poll(settings).toEqual([["shirt.size", "type=string"]]);
    // Wait for the page to show the new settings. Otherwise the next dialog would ask for a second confirmation.
    await page.getByRole("row", { name: /size.*Default: 42/ }).waitFor({ state: "detached" });

    await page.getByRole("button", { name: "Remove… shirt.size" }).click();
    await dialog.getByRole("button", { name: "Remove", exact: true }).click();
    await said("The schema is empty");
  });

  it("pauses a partner, shows the pause in the status summary, and resumes it", async () => {
    if (!a || !b) return;
    await showNode(page, a);
    await page.getByRole("button", { name: "Pause…" }).click();
    const question = page.getByRole("dialog", { name: `Pause replication with ${labelOf(a)}?` });
    await question.getByText(`concordat pause ${a.origin}`).waitFor();
    await question.getByRole("button", { name: "Pause", exact: true }).click();
    await verdictIs(`Attention: ${a.origin} is paused`);
    await page.getByRole("link", { name: `Go to ${labelOf(a)}` }).click();
    await page.getByRole("button", { name: "Resume…" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Resume", exact: true }).click();
    await verdictIs(`In sync with ${a.origin}`);
  });

  it("renews the certificate, and shows the new one once the partner accepts it", async () => {
    if (!a || !b) return;
    const before = (await b.status()).certificate?.fingerprintSha256;
    await showNode(page);
    await page.getByRole("button", { name: "Renew…" }).click();
    const question = page.getByRole("dialog", { name: "Renew this node's certificate?" });
    await question.getByText("concordat renew-replication-certificate").waitFor();
    await question.getByRole("button", { name: "Renew", exact: true }).click();
    await question
      .getByText(/^The new certificate has been announced|^This node now uses its new certificate/)
      .waitFor();
    await question.getByRole("button", { name: "Close" }).click();
    const { certificate } = await eventually(
      b.status.bind(b),
      (status) => status.certificate?.fingerprintSha256 !== before && status.renewal === undefined,
    );
    await page.getByRole("region", { name: "Certificate" }).getByText(`${certificate?.fingerprintSha256}`).waitFor();
    await equal(a, b);
  });

  it("invites a node, lists it as a member, and removes it", async () => {
    if (!b) return;
    const [c] = await createNodes(1);
    if (!c) return;
    await c.start();
    const invite = async (): Promise<string> => {
      await page.getByRole("button", { name: "Invite a node…" }).click();
      await page.getByRole("radio", { name: /^Full node Receives all data/ }).check();
      await page.getByRole("button", { name: "Create invitation" }).click();
      const invitation = page.getByRole("dialog", { name: "Invitation created" });
      const command = (await invitation.getByText(/^concordat join cj1_.* --origin /).textContent()) ?? "";
      expect(await invitation.getByRole("button", { name: /^Copy/ }).count()).toBe(1);
      await invitation.getByRole("button", { name: "Close" }).click();
      return command;
    };
    await showSection(page, "Nodes");
    await c.ask("POST", "/v1/admin/join", { token: await invite() }).catch(() => undefined);
    const row = page.getByRole("row", { name: `${labelOf(c)} ` });
    await row.waitFor();

    await invite();
    await page.getByRole("link", { name: "Invitations (1)" }).click();
    await page.getByRole("button", { name: /^Revoke…/ }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Revoke", exact: true }).click();
    await said("No open invitations");

    await showNode(page, c);
    await page.getByRole("button", { name: "Rename…" }).click();
    const renaming = page.getByRole("dialog", { name: `Rename ${labelOf(c)}` });
    // This address belongs to a different node.
    const wrong = `repl://127.0.0.1:${a?.port}`;
    await renaming.getByLabel("New origin").fill(wrong);
    await renaming.getByText(`concordat members rename ${c.origin} ${wrong}`).waitFor();
    await renaming.getByRole("button", { name: "Rename", exact: true }).click();
    await renaming.getByText(/^Failed: The membership change was rejected/).waitFor();
    expect(await renaming.getByLabel("New origin").inputValue()).toBe(wrong);
    await renaming.getByRole("button", { name: "Cancel" }).click();
    await page.getByRole("button", { name: "Remove…" }).click();
    const question = page.getByRole("dialog", { name: `Remove ${labelOf(c)}?` });
    await question.getByText(`concordat members remove ${c.origin}`).waitFor();
    await question.getByRole("button", { name: "Remove", exact: true }).click();
    await page.getByRole("link", { name: "All nodes (2)" }).waitFor();
    expect(await row.count()).toBe(0);
  });

  it("reports that the daemon has stopped, keeps showing the last status, and recovers when the daemon restarts", async () => {
    await b?.stop();
    await said("The daemon is not responding");
    await said("concordat server");
    expect(await page.title()).toBe(`No connection: ${b?.origin}`);
    expect(await page.getByRole("row", { name: a ? labelOf(a) : "" }).count()).toBeGreaterThan(0);
    expect(await barriersOnAnyScreen(page)).toEqual([]);
    await b?.start();
    await page.getByText("The daemon is not responding").waitFor({ state: "detached" });
    await verdictIs(`In sync with ${a?.origin}`);
  });

  it("shows a running refresh, and cancels it", async () => {
    if (!a || !b) return;
    await a.stop();
    // Simulate a partner that accepts the connection but never responds.
    const silent = createServer().listen(a.port, "127.0.0.1");
    await once(silent, "listening");
    await showNode(page, a);
    await replaceButton().click();
    await page.getByRole("dialog").getByRole("button", { name: "Replace data" }).click();
    await page.getByRole("progressbar", { name: `Refreshing from ${a.origin}` }).waitFor();
    // The task list comes last, so that it does not shift the layout when it appears.
    expect(await page.locator("main > :last-child").getByRole("progressbar").count()).toBe(1);
    await page.getByRole("button", { name: "Stop the refresh" }).click();
    await said(/^The refresh was cancelled/);
    await page.getByRole("button", { name: "Dismiss" }).click();
    await eventually(b.status.bind(b), ({ refresh }) => refresh === undefined);
    silent.close();
  });

  it("reports that concordat ui has stopped", async () => {
    expect(complaints.filter((text) => !/409|503|net::ERR/.test(text))).toEqual([]);
    await ui.stop();
    await said("concordat ui has stopped");
  });
});

/** Sends a request directly to the admin socket, which is faster than running a command. */
const write = async (node: TestNode, method: string, path: string, body: object): Promise<HttpAnswer> => {
  const headers = { "content-type": "application/json" };
  const answer = await fetchOnce({ socketPath: node.socketPath, method, path, headers, body: JSON.stringify(body) });
  expect(answer.status).toBeLessThan(300);
  return answer;
};

const create = async (node: TestNode, attributes: object): Promise<string> =>
  JSON.parse((await write(node, "POST", "/v1/entries", { attributes })).body).uuid;

const readEntry = async ({ socketPath }: TestNode, uuid: string): Promise<unknown> =>
  JSON.parse((await fetchOnce({ socketPath, path: `/v1/entries/${uuid}` })).body);

/**
 * Waits until both nodes have the same content, like `converge` but without verifying the databases. The last test
 * verifies the databases.
 */
const equal = (...nodes: readonly TestNode[]): Promise<unknown> =>
  eventually(
    () => Promise.all(nodes.map((node) => node.digest())),
    (digests) => new Set(digests).size === 1,
  );
