import { createReadStream } from "node:fs";
import type { TokensAnswer } from "@concordat/daemon";
import { checkBackup } from "@concordat/replica";
import { expect, it } from "vitest";
import { hasChromium } from "../testing/chromium.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { fetchOnce } from "../testing/http.js";
import { KeyboardUser } from "../testing/keyboard.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { openPage, sectionLink } from "../testing/page.js";
import { startShop } from "../testing/sites.js";

it.runIf(hasChromium)("an operator can complete a day's tasks at headquarters using only the keyboard", async () => {
  const [hq, shop, apiPort] = await Promise.all([createNode(), createCaller("basel"), freePort()]);
  await hq.editConfig((text) => `bindaddress = "127.0.0.1:${apiPort}"\n${text}`);
  await hq.start();
  await hq.json("history", "on");
  const tea = await hq.put({ kind: "product", area: "all", sku: "T-1", name: "Assam", price: 13.5 });
  const offer = await hq.put({ kind: "offer", area: "offers", name: "Two for one" });
  const salary = await hq.put({ kind: "salary", area: "office", amount: 5_200 });
  await startShop(hq, "bern");
  const page = await openPage(hq);
  const user = new KeyboardUser(page);
  const dialog = page.getByRole("dialog");
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  const link = (name: string) => page.getByRole("link", { name, exact: true });
  const field = (name: string) => page.getByRole("textbox", { name, exact: true });
  const shopRow = page.getByRole("row", { name: /^basel/ });

  // Invite a shop, and check that it joins.
  await user.press(sectionLink(page, "Nodes"));
  await user.press(button("Invite a node…"));
  await user.type(field("Name"), "basel");
  await dialog.getByText("concordat invite --name basel --reads all,basel --writes basel").waitFor();
  await page.keyboard.press("Enter");
  const [, ...join] = `${await dialog.getByText(/^concordat join cj1_/).textContent()}`.split(" ");
  expect(await shop.run(...join)).toMatchObject({ exitCode: 0 });
  await shop.start();
  await dialog.getByText("basel has joined.").waitFor();
  await page.keyboard.press("Escape");
  await shopRow.getByText("Online").waitFor();
  expect(await Promise.all([tea, offer, salary].map((uuid) => shop.has(uuid)))).toEqual([true, false, false]);

  // Stop the shop, and check that the web UI reports it.
  await shop.stop();
  await shopRow.locator(".state.neutral", { hasText: "Offline" }).waitFor();
  await shopRow.getByText(/^seen /).waitFor();
  await user.press(sectionLink(page, "Overview"));
  await page.locator(".verdict:not(.well)", { hasText: /basel is offline/ }).waitFor();
  await user.press(page.getByRole("link", { name: "Nodes online 2 of 3 1 offline" }));

  // Change the shop's areas while it is offline.
  await user.press(link("basel"));
  await user.press(button("Change areas…"));
  await user.type(field("Areas that it holds"), "all, basel, offers");
  await page.keyboard.press("Enter");
  await page.getByRole("region", { name: "Site settings" }).locator(".badge", { hasText: "offers" }).waitFor();
  await shop.start();
  await eventually(() => shop.has(offer), Boolean);

  // Import a price list, check that it reaches the shop, and revert the import.
  const priceAtShop = async () => (await shop.entry(tea)).attributes.price;
  await user.press(sectionLink(page, "Data"));
  await user.press(page.getByRole("link", { name: /^product/ }).first());
  await page.getByRole("heading", { level: 1, name: "product" }).waitFor();
  await user.press(link("Import"));
  const chooser = page.waitForEvent("filechooser");
  await user.press(page.getByLabel("File to import"), "Space");
  const buffer = Buffer.from("sku,name,price\nT-1,Assam,14.9\n");
  await (await chooser).setFiles({ name: "prices.csv", mimeType: "text/csv", buffer });
  await page.getByText(/has no key/).waitFor();
  await page.getByLabel("Match rows to entries by").selectOption("sku");
  await user.press(page.getByRole("checkbox", { name: /^price / }), "Space");
  await user.press(button("Replace values in 1 entry"));
  await eventually(priceAtShop, (price) => price === 14.9);
  await user.press(sectionLink(page, "History"));
  await user.press(button("Revert… the import of prices.csv"));
  await user.press(button("Revert and replace values"));
  await page.getByText("Reverted the import of prices.csv").waitFor();
  await eventually(priceAtShop, (price) => price === 13.5);

  // Make a backup, and download it.
  await user.press(sectionLink(page, "Settings"));
  await user.press(link("Backups"));
  await user.press(button("Back up now"));
  await page.getByText(/^Backed up 3 entries to /).waitFor();
  for (const name of [/^Download concordat-/, /^Download a new backup/]) {
    const downloaded = page.waitForEvent("download");
    await user.press(page.getByRole("link", { name }).first());
    const { totals } = await checkBackup(createReadStream(await (await downloaded).path()));
    expect(totals.liveEntries).toBe(3);
  }

  // Create a token, use it, and revoke it.
  await user.press(link("API tokens"));
  await user.press(button("Create token…"));
  await user.type(field("Name"), "web-shop");
  await user.press(page.getByRole("radio", { name: /^Read/ }), "ArrowRight");
  await user.press(page.getByRole("checkbox", { name: /^Valid on all full nodes/ }), "Space");
  await user.press(button("Create token"));
  const token = await page
    .getByRole("dialog", { name: "Token web-shop created" })
    .locator(".command code")
    .textContent();
  await page.keyboard.press("Escape");
  const headers = { authorization: `Bearer ${token}` };
  const read = async () => (await fetchOnce({ port: apiPort, path: `/v1/entries/${tea}`, headers })).status;
  await eventually(read, (status) => status === 200);
  const { tokens } = await hq.ask<TokensAnswer>("GET", "/v1/admin/tokens");
  expect(tokens).toMatchObject([{ name: "web-shop", scope: "write", everywhere: true }]);
  await user.press(button("Revoke… web-shop"));
  await user.press(button("Revoke"));
  await page.getByText("No API tokens").waitFor();
  await eventually(read, (status) => status === 401);

  // Retire the shop.
  await user.press(sectionLink(page, "Nodes"));
  await user.press(link("basel"));
  await user.press(button("Retire…"));
  await user.press(button("Retire and erase"));
  await page.getByText("This node is not in the cluster").waitFor();
});
