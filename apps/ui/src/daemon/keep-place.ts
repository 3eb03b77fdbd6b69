/** How long to keep trying to restore the scroll position while a list is loading. */
const RESTORED_WITHIN_MS = 30_000;
/** The content is considered loaded once the scroll position has been stable for this long. */
const SETTLED_MS = 500;
/** The events that indicate that the user is scrolling, which cancels the restoration. */
const OWN_MOVES = ["wheel", "touchstart", "pointerdown", "keydown"] as const;

/** Returns the scrollable elements: the document, and any list that has its own scrollbar. */
const scrolled = (): readonly Element[] => [
  document.documentElement,
  ...document.querySelectorAll("[data-keeps-place]"),
];

/**
 * Restores the scroll position on Back and Forward, even if the content loads later. Browsers try only once, while the
 * page is still too short. A newly visited page starts at the top.
 */
export const keepPlace = (): void => {
  const places = new Map<string, readonly number[]>();
  let visit = visitOf();
  let stop: (() => void) | undefined;
  const note = (): void => {
    if (stop === undefined)
      places.set(
        visit,
        scrolled().map(({ scrollTop }) => scrollTop),
      );
  };
  addEventListener("scroll", note, { passive: true, capture: true });
  addEventListener("popstate", () => {
    stop?.();
    visit = visitOf();
    const place = places.get(visit);
    if (place === undefined) return scrollTo({ top: 0, behavior: "instant" });
    const beganMs = performance.now();
    let movedMs = beganMs;
    const end = (): void => {
      stop = undefined;
      for (const move of OWN_MOVES) removeEventListener(move, end);
    };
    stop = end;
    for (const move of OWN_MOVES) addEventListener(move, end, { passive: true });
    const restore = (): void => {
      if (stop !== end) return;
      const nowMs = performance.now();
      const present = scrolled();
      if (present.length < place.length) movedMs = nowMs;
      for (const [at, one] of present.entries()) {
        const top = place[at] ?? 0;
        if (Math.abs(one.scrollTop - top) < 1) continue;
        one.scrollTo({ top, behavior: "instant" });
        movedMs = nowMs;
      }
      if (nowMs - movedMs > SETTLED_MS || nowMs - beganMs > RESTORED_WITHIN_MS) end();
      else requestAnimationFrame(restore);
    };
    requestAnimationFrame(restore);
  });
};

/** Returns a unique ID for the current history entry, because the same URL can occur several times in the history. */
const visitOf = (): string => {
  const { visit = crypto.randomUUID() } = Object(history.state) as { readonly visit?: string };
  history.replaceState({ visit }, "");
  return visit;
};
