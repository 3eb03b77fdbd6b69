// Two users work on the example task board, and one of them goes offline. With CONCORDAT_SCREENSHOTS set to a
// directory, the test also saves screenshots of the board there.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Page } from "playwright-core";
import { expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";

const SERVER = fileURLToPath(new URL("../../../../examples/task-board/server.mjs", import.meta.url));

const startServer = async (): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-board-"));
  const server = spawn(process.execPath, [SERVER, "0", directory], { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(async () => {
    if (server.kill()) await once(server, "exit");
    await rm(directory, { recursive: true });
  });
  const [line] = await once(server.stdout, "data");
  return /http:\S+/.exec(String(line))?.[0] as string;
};

const photograph = async (page: Page, name: string): Promise<void> => {
  const { CONCORDAT_SCREENSHOTS: directory } = process.env;
  if (directory) await page.screenshot({ path: join(directory, `${name}.png`) });
};

it.runIf(hasChromium)("the task board syncs two users, works offline, and lists rejected changes", async () => {
  const [url, browser] = await Promise.all([startServer(), launchChromium()]);
  onTestFinished(() => browser.close());
  const logIn = async (user: string, width: number): Promise<Page> => {
    const page = await browser.newPage({ viewport: { width, height: 640 } });
    page.setDefaultTimeout(100_000);
    await page.goto(url);
    await page.getByLabel("Name").fill(user);
    await page.getByLabel("Password").fill("demo");
    await photograph(page, "task-board-login");
    await page.keyboard.press("Enter");
    await page.getByText("Up to date").waitFor();
    return page;
  };
  const [ann, bob] = [await logIn("ann", 1_120), await logIn("bob", 390)];
  const cardOf = (page: Page) => page.getByRole("article", { name: "Sketch the new checkout" });

  await ann.getByLabel("Private").check();
  await ann.getByLabel("New task").fill("Ask for a raise");
  await ann.keyboard.press("Enter");
  await ann.getByText("Only you can see this task").waitFor();
  await bob.getByLabel("New task").fill("Order the paper");
  await bob.keyboard.press("Enter");
  await ann.getByLabel("Order the paper").waitFor();
  await ann.getByText("Up to date").waitFor();

  await ann.evaluate("navigator.serviceWorker.ready.then(() => {})");
  await ann.context().setOffline(true);
  await cardOf(ann).getByTitle("Vote").click();
  await cardOf(ann).getByLabel("Status").selectOption("doing");
  await ann.getByLabel("New task").fill("Print the posters");
  await ann.keyboard.press("Enter");
  await ann.getByText("Offline · 3 unsent").waitFor();
  await ann.reload();
  await ann.getByText("Offline · 3 unsent").waitFor();
  await photograph(ann, "task-board-offline");

  await cardOf(bob).getByTitle("Vote").click();
  await cardOf(bob).getByLabel("Status").selectOption("done");
  await bob.getByRole("region", { name: "Done" }).getByLabel("Sketch").waitFor();
  await bob.getByText("Up to date").waitFor();
  await ann.context().setOffline(false);
  await ann.getByText("Somebody else has changed the same value.").waitFor();
  await bob.getByLabel("Print the posters").waitFor();
  expect(await bob.getByLabel("Ask for a raise").count()).toBe(0);
  for (const page of [ann, bob]) await cardOf(page).getByText("▲ 5").waitFor();
  await photograph(ann, "task-board");
  await ann.getByRole("button", { name: "Try again" }).click();
  await bob.getByRole("region", { name: "In progress" }).getByLabel("Sketch").waitFor();

  const [title, notes] = ["Sketch the new checkout today", "Ask about gift cards"];
  await cardOf(ann).getByLabel("Title", { exact: true }).fill(title);
  await cardOf(bob).getByLabel("Notes").pressSequentially(notes);
  await expect.poll(() => cardOf(bob).getByLabel("Title", { exact: true }).inputValue()).toBe(title);
  await expect.poll(() => cardOf(ann).getByLabel("Notes").inputValue()).toContain(notes);

  await cardOf(bob).getByRole("button", { name: "Delete" }).click();
  await bob.getByText("You are not allowed to make this change.").waitFor();
  await bob.getByRole("button", { name: "Support" }).click();
  await bob.getByLabel("Answer the open tickets").waitFor();
  await photograph(bob, "task-board-phone");
  expect(await cardOf(bob).count()).toBe(0);

  await ann.context().setOffline(true);
  await ann.getByRole("button", { name: "Log out" }).click();
  await ann.getByLabel("Password").waitFor();
  await ann.context().setOffline(false);
  await expect.poll(() => ann.context().cookies()).toEqual([]);
});
