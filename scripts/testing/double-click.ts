/** The part of a Playwright locator that a double click needs. */
interface Target {
  hover(): Promise<void>;
  boundingBox(): Promise<{ x: number; y: number; width: number; height: number } | null>;
  page(): { context(): { newCDPSession(page: never): Promise<unknown> } };
}

interface DevTools {
  send(method: string, parameters: object): Promise<unknown>;
  detach(): Promise<void>;
}

/** The two tablet orientations. */
export const ORIENTATIONS = { landscape: { width: 1_024, height: 768 }, portrait: { width: 768, height: 1_024 } };

/**
 * An init script that hides a page's clicks from the guards against double clicks, until `doubleClick` is used on that
 * page. A test clicks faster than any user, so a guard could otherwise take two of its clicks for a double click. The
 * script sets the click count to 0, which is the count of a screen reader's click.
 */
export const UNGUARDED_CLICKS = `{
  const { get } = Object.getOwnPropertyDescriptor(UIEvent.prototype, "detail");
  Object.defineProperty(UIEvent.prototype, "detail", {
    get() {
      return this.type === "click" && !globalThis.areClicksGuarded ? 0 : get.call(this);
    },
  });
}`;

/**
 * Double-clicks or double-taps the middle of an element with Chromium's real input events. The second half lands two
 * pixels away, as soon as `between` has resolved. Its events are dated 200 ms after the first half, so the test does
 * not depend on the machine's speed.
 */
export const doubleClick = async (
  target: Target,
  pointer: "mouse" | "touch",
  between: () => Promise<unknown>,
): Promise<void> => {
  await target.hover();
  const box = await target.boundingBox();
  if (box === null) throw new Error("The element is not visible.");
  const page = target.page();
  const tools = (await page.context().newCDPSession(page as never)) as DevTools;
  await tools.send("Runtime.evaluate", { expression: "globalThis.areClicksGuarded = true" });
  const startSeconds = Date.now() / 1_000;
  const click = async (half: 0 | 1): Promise<void> => {
    const point = { x: box.x + box.width / 2 + 2 * half, y: box.y + box.height / 2 };
    const timestamp = startSeconds + 0.2 * half;
    const touch = (type: string, touchPoints: object[]) =>
      tools.send("Input.dispatchTouchEvent", { type, touchPoints, timestamp });
    const mouse = (type: string) =>
      tools.send("Input.dispatchMouseEvent", { type, ...point, button: "left", clickCount: half + 1, timestamp });
    // The release does not wait for the page, because a busy page would otherwise turn a tap into a long press.
    await Promise.all(
      pointer === "touch"
        ? [touch("touchStart", [point]), touch("touchEnd", [])]
        : [mouse("mousePressed"), mouse("mouseReleased")],
    );
  };
  await click(0);
  await between();
  await click(1);
  await tools.detach();
};
