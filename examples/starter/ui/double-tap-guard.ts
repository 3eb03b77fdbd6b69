/** The default double-click time of Windows and macOS. */
const DOUBLE_CLICK_MS = 500;

/** How far apart the halves of a double click may land. A control that has shifted by less has not moved. */
const NEAR_PX = 24;

const CONTROLS = "button, a, summary, [type=checkbox], label:has([type=checkbox])";

interface FirstClick {
  readonly event: MouseEvent;
  /** The controls near the pointer that may take another click at once, and where they were. */
  readonly places: ReadonlyMap<HTMLElement, DOMRect>;
}

/**
 * Makes a double tap or a double click cause one action. For half a second after a click, the clicked button takes no
 * other click, and neither does a control that has appeared or moved under the pointer. All other controls and the
 * keyboard work as usual. Give `data-repeatable` to a button that is meant to be tapped several times in a row.
 */
export const guardDoubleTaps = (): void => {
  let first: FirstClick | undefined;
  let blocked: readonly HTMLElement[] = [];
  const block = (click: FirstClick | undefined): void => {
    for (const control of blocked) control.style.pointerEvents = "";
    blocked = click ? findBlocked(click) : [];
    for (const control of blocked) control.style.pointerEvents = "none";
  };
  const follow = (click: FirstClick): void => {
    if (click !== first) return;
    const isOver = performance.now() - click.event.timeStamp > DOUBLE_CLICK_MS;
    block(isOver ? undefined : click);
    if (!isOver) requestAnimationFrame(() => follow(click));
  };
  // A control can move under the pointer between two frames, as it does when the page scrolls.
  const onPress = (event: PointerEvent): void => {
    const click = first;
    if (!click || event.timeStamp - click.event.timeStamp > DOUBLE_CLICK_MS) return;
    block(click);
    requestAnimationFrame(() => follow(click));
  };
  const onClick = (event: MouseEvent): void => {
    // A key press or a script has caused the click.
    if (event.detail === 0) return;
    // Decide by the times of the events, because a busy page handles a click late, and may have skipped frames.
    block(undefined);
    const recent = first && event.timeStamp - first.event.timeStamp <= DOUBLE_CLICK_MS ? first : undefined;
    const control = findControlAt(event.clientX, event.clientY);
    const isSecondHalf = recent && control && findBlocked(recent).includes(control);
    if (isSecondHalf) {
      event.preventDefault();
      event.stopImmediatePropagation();
    }
    const click = isSecondHalf ? recent : recordClick(event);
    first = click;
    requestAnimationFrame(() => follow(click));
  };
  addEventListener("pointerdown", onPress, { capture: true });
  addEventListener("click", onClick, { capture: true });
};

const recordClick = (event: MouseEvent): FirstClick => {
  const button = (event.target as Element).closest("button:not([data-repeatable])");
  const others = findControlsNear(event).filter((control) => control !== button);
  return { event, places: new Map(others.map((control) => [control, control.getBoundingClientRect()])) };
};

const findBlocked = ({ event, places }: FirstClick): readonly HTMLElement[] =>
  findControlsNear(event).filter((control) => {
    const [before, now] = [places.get(control), control.getBoundingClientRect()];
    return before === undefined || Math.hypot(now.x - before.x, now.y - before.y) > NEAR_PX;
  });

const findControlsNear = ({ clientX, clientY }: MouseEvent): readonly HTMLElement[] => {
  const offsets = [-NEAR_PX, 0, NEAR_PX];
  return offsets.flatMap((x) => offsets.flatMap((y) => findControlAt(clientX + x, clientY + y) ?? []));
};

const findControlAt = (x: number, y: number): HTMLElement | undefined =>
  document.elementFromPoint(x, y)?.closest<HTMLElement>(CONTROLS) ?? undefined;
