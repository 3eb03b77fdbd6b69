import { useEffect, useState } from "preact/hooks";

/** The edge at which a column is partly hidden. */
export type ClippedColumns = ReadonlyMap<string, "start" | "end">;

/**
 * A column is not considered clipped if at most this many pixels are hidden, because those pixels are only cell
 * padding.
 */
const PADDING_PX = 12;

/**
 * Returns the numeric columns that are clipped at the edge of a scrolled table. The visible digits in such a column
 * could be mistaken for different numbers.
 *
 * @param layout a value that changes whenever the widths of the columns may have changed
 */
export const useClippedColumns = (
  table: { readonly current: HTMLTableElement | null },
  layout: string,
): ClippedColumns => {
  const [clipped, setClipped] = useState("[]");
  useEffect(() => {
    const scroller = table.current?.parentElement;
    if (!table.current || !scroller) return;
    const measure = (): void => setClipped(JSON.stringify(clippedIn(scroller)));
    const observer = new ResizeObserver(measure);
    for (const element of [scroller, ...scroller.querySelectorAll("thead th")]) observer.observe(element);
    scroller.addEventListener("scroll", measure, { passive: true });
    return () => {
      observer.disconnect();
      scroller.removeEventListener("scroll", measure);
    };
  }, [layout]);
  return new Map(JSON.parse(clipped));
};

const clippedIn = (scroller: HTMLElement): readonly (readonly [string, string])[] => {
  const names = scroller.querySelector("thead th");
  if (names === null || scroller.scrollWidth <= scroller.clientWidth) return [];
  // The name column is sticky, and covers the columns that scroll under it.
  const start = names.getBoundingClientRect().right;
  const end = scroller.getBoundingClientRect().left + scroller.clientLeft + scroller.clientWidth;
  return [...scroller.querySelectorAll<HTMLElement>("thead th.number")].flatMap((heading) => {
    const { left, right } = heading.getBoundingClientRect();
    const cuts = (edge: number): boolean => left + PADDING_PX < edge && edge < right - PADDING_PX;
    const edge = cuts(start) ? "start" : cuts(end) ? "end" : undefined;
    return edge === undefined ? [] : [[heading.dataset.column ?? "", edge] as const];
  });
};
