// Two tablets in the shops example sell tea through their shop's site, while headquarters is stopped and started.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { hasChromium, launchChromium } from "../testing/chromium.js";
import { freePort } from "../testing/free-port.js";

const EXAMPLE = fileURLToPath(new URL("../../../../examples/shops/tablets.mjs", import.meta.url));

it.runIf(hasChromium)("tablets see each other's sales while the hub is down, and the hub gets each once", async () => {
  const cwd = await mkdtemp(join(tmpdir(), "concordat-tablets-"));
  const example = spawn(process.execPath, [EXAMPLE, "0", `${await freePort()}`], {
    cwd,
    stdio: ["pipe", "pipe", "inherit"],
  });
  onTestFinished(async () => {
    if (example.kill()) await once(example, "exit");
    await rm(cwd, { recursive: true });
  });
  let output = "";
  example.stdout.on("data", (data) => {
    output += data;
  });
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  await expect.poll(() => output).toContain("two browsers");
  example.stdin.write("\n");
  await expect.poll(() => output).toContain("Headquarters is down.");

  const [first, second] = [await browser.newPage(), await browser.newPage()];
  let lostResponses = 0;
  await first.route("**/sync", async (route) => {
    if (lostResponses > 0 || !route.request().postData()?.includes('"operations"')) return route.continue();
    lostResponses += 1;
    await route.fetch();
    await route.abort();
  });
  for (const tablet of [first, second]) {
    tablet.setDefaultTimeout(100_000);
    await tablet.goto(/http:\S+/.exec(output)?.[0] as string);
  }
  for (const tablet of [first, second, first]) await tablet.getByRole("button").click();
  for (const tablet of [first, second])
    for (const text of ["3 sold, 97 left", "0 unsent"]) await tablet.getByText(text).waitFor();
  expect([lostResponses, output.includes("sold")]).toEqual([1, false]);

  example.stdin.write("\n");
  await expect.poll(() => output).toContain("Headquarters sees 3 sold, 97 left.");
  await second.getByRole("button").click();
  await expect.poll(() => output).toContain("Headquarters sees 4 sold, 96 left.");
  example.stdin.end();
  expect(await once(example, "exit")).toEqual([0, null]);
});
