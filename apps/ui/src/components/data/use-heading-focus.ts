import { useEffect } from "preact/hooks";

/**
 * Moves focus to the page's heading if the focused element has been removed, so that keyboard and screen reader users
 * do not start again at the top of the document.
 *
 * @param part a value that changes whenever a part of the page is replaced
 */
export const useHeadingFocus = (part: unknown): void =>
  useEffect(() => {
    if (document.activeElement === document.body)
      document.querySelector<HTMLElement>("main h1")?.focus({ preventScroll: true });
  }, [part]);
