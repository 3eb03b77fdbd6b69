import { AbortScope, CommitSignal } from "@concordat/replica/portable";
import { browser } from "./browser.js";

/** Calls `listener` for these events of the window or the document, until `signal` aborts. */
export const onPageEvents = (
  events: readonly string[],
  listener: (event: Event) => void,
  signal: AbortSignal,
): void => {
  // Some events of the document do not bubble, but the window can capture them.
  for (const event of events) browser.addEventListener?.call(globalThis, event, listener, { capture: true, signal });
};

/** Returns a function that tells whether the page is handling an event after which it may close. */
export const watchLeaving = (signal: AbortSignal): (() => boolean) => {
  // One handler can cause a further event, for example by moving the focus.
  let events: Event[] = [];
  const isDispatched = ({ eventPhase }: Event): boolean => eventPhase !== 0;
  const observe = (event: Event): void => {
    if (event.type !== "visibilitychange" || browser.document?.visibilityState === "hidden")
      events = [...events.filter(isDispatched), event];
  };
  onPageEvents(["blur", "focusout", "beforeunload", "visibilitychange", "pagehide", "freeze"], observe, signal);
  return () => events.some(isDispatched);
};

/**
 * Tracks whether the page is suspended, because it is frozen or in the back/forward cache. A suspended page runs no
 * callbacks, so its transactions and locks would block the application's other pages.
 */
export class PageActivity {
  #active = new AbortScope([]);
  readonly #resumed = new CommitSignal();

  constructor(private readonly closing: AbortSignal) {
    const suspend = (event: Event & { readonly persisted?: boolean }): void => {
      // A page that is being destroyed blocks nobody, and its last write may still commit.
      if (event.persisted !== false) this.#active.abort();
    };
    const resume = (): void => {
      if (this.#active.signal.aborted) this.#active = new AbortScope([]);
      this.#resumed.notify();
    };
    onPageEvents(["pagehide", "freeze"], suspend, closing);
    onPageEvents(["pageshow", "resume"], resume, closing);
  }

  /** Waits until the page is active. Returns a signal that aborts when the page is suspended again. */
  async whenActive(): Promise<AbortSignal> {
    if (this.#active.signal.aborted) await this.#resumed.next(this.closing);
    return this.#active.signal;
  }
}
