// The guards of the web UI and of the starter ignore the second half of a double click, but no deliberate input.
import { readFile } from "node:fs/promises";
import { transform } from "esbuild";
import { describe, expect, it, onTestFinished } from "vitest";
import { doubleClick } from "../../../../scripts/testing/double-click.js";
import { hasChromium, launchChromium } from "../testing/chromium.js";

const GUARDS = {
  guardDoubleClicks: "../../../ui/src/components/double-click-guard.ts",
  guardDoubleTaps: "../../../../examples/starter/ui/double-tap-guard.ts",
};

const PAGE = `
  <style>button { display: block; width: 200px; height: 60px } .far { margin: 2000px 0 }</style>
  <button>Once</button>
  <button data-repeatable>Repeatable</button>
  <label><input type="checkbox"> A label that passes its click on</label>
  ${[1, 2, 3, 4, 5, 6].map((row) => `<button class="far">Row ${row}</button>`).join("")}
  <script>
    var clicked = [];
    for (const button of document.querySelectorAll("button")) button.onclick = () => clicked.push(button.textContent);
  </script>`;

describe.runIf(hasChromium)("the guard against double clicks", () => {
  it.for(Object.entries(GUARDS))("%s lets deliberate input pass", async ([name, path]) => {
    const browser = await launchChromium();
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ hasTouch: true });
    await page.setContent(PAGE);
    const source = await readFile(new URL(path, import.meta.url), "utf8");
    const { code } = await transform(source, { loader: "ts", format: "iife", globalName: "guard" });
    await page.addScriptTag({ content: `${code} guard.${name}();` });
    const takeClicks = () => page.evaluate("clicked.splice(0)");
    const [once, repeatable] = [page.getByText("Once"), page.getByText("Repeatable")];

    // The guard sees no click before the first `doubleClick`, so the other browser tests cannot lose a click to it.
    await once.dblclick();
    expect(await takeClicks()).toEqual(["Once", "Once"]);

    for (const pointer of ["mouse", "touch"] as const) {
      await doubleClick(repeatable, pointer, async () => {});
      // A key press and a screen reader's click come between the two halves.
      await doubleClick(once, pointer, async () => {
        await once.press("Enter");
        await page.evaluate('document.querySelector("button").click()');
      });
      await page.locator("label").click();
      expect(await takeClicks()).toEqual(["Repeatable", "Repeatable", "Once", "Once", "Once"]);
      expect(await page.getByRole("checkbox").isChecked()).toBe(pointer === "mouse");
    }

    // Playwright scrolls each row to the same place. It waits only if it can see that the row takes no click yet.
    for (const row of await page.locator(".far").all()) await row.click();
    expect(await takeClicks()).toEqual(await page.locator(".far").allTextContents());
  });
});
