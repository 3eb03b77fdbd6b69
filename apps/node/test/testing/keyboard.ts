import type { Locator, Page } from "playwright-core";

/** The maximum number of Tab presses that it may take to reach a control. */
const TABS_MAX = 60;

/** Operates a page using only the keyboard, without clicking or setting the focus from a script. */
export class KeyboardUser {
  constructor(readonly page: Page) {}

  /** Presses Tab until the control has focus. */
  async reach(control: Locator): Promise<void> {
    await control.waitFor();
    for (let presses = 0; presses <= TABS_MAX; presses++) {
      if (await control.evaluate((element) => element === element.ownerDocument.activeElement)) return;
      await this.page.keyboard.press("Tab");
    }
    throw new Error(`${control} was not reached after pressing Tab ${TABS_MAX} times.`);
  }

  /** Moves to a control, and presses a key there. */
  async press(control: Locator, key = "Enter"): Promise<void> {
    await this.reach(control);
    await this.page.keyboard.press(key);
  }

  /** Moves to a field, and replaces its text. */
  async type(field: Locator, text: string): Promise<void> {
    await this.press(field, "ControlOrMeta+A");
    await this.page.keyboard.type(text);
  }
}
