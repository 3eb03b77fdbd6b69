import { readFile } from "node:fs/promises";
import { inspect, memoryStorage, openReplica } from "@concordat/concordat";
import { expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";

it.runIf(hasChromium)("the web UI shows a file's name as text, and downloads the file", async () => {
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const db = await openReplica({ storage: memoryStorage(), kinds: { photo: { image: { type: "file" } } } });
  onTestFinished(() => db.close());
  const bytes = Buffer.from("<p>Thé</p>");
  const uuid = await db.kinds.photo.create({ image: { name: "<b>tea.html", type: "text/html", bytes } });
  const page = await browser.newPage();
  await page.goto((await inspect(db)).url);
  await page.getByRole("navigation", { name: "Entry kinds" }).waitFor();
  await page.evaluate(`location.hash = "/entry/${uuid}"`);
  const link = page.locator("a[href^=blob]", { hasText: "<b>tea.html (11 B)" });
  const [download] = await Promise.all([page.waitForEvent("download"), link.click()]);
  expect(await readFile(await download.path())).toEqual(bytes);
});
