import type { Locator, Page } from "playwright-core";

/** No control should need more presses of Tab than this. */
const TABS_MAX = 60;

/** Operates a page as a person without a mouse does. It never clicks, and never sets the focus by script. */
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
