import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import type { LagHistory } from "../model/lag-history.js";

const SIZE = { width: 120, height: 28 } as const;
/** The time span of the x-axis. It is fixed so that a short history does not fill the whole width. */
const WINDOW_MS = 5 * 60_000;
/** The minimum range of the y-axis, so that small fluctuations do not look like a problem. */
const SCALE_MIN_MS = 2_000;

/** Renders a sparkline of the replication lag. Screen readers announce `label` instead. */
export const LagSparkline = ({ history, label }: { readonly history: LagHistory; readonly label: string }) => {
  const place = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  useEffect(() => {
    if (place.current === null) return;
    const drawn = createPlot(place.current);
    plot.current = drawn;
    // The colours depend on the colour scheme.
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    const redraw = (): void => drawn.redraw();
    scheme.addEventListener("change", redraw);
    return () => {
      scheme.removeEventListener("change", redraw);
      drawn.destroy();
    };
  }, []);
  useEffect(() => plot.current?.setData(dataOf(history)), [history]);
  return <div class="sparkline" ref={place} role="img" aria-label={label} />;
};

const dataOf = ({ atMs, lagMs }: LagHistory): uPlot.AlignedData => [[...atMs], [...lagMs]];

const createPlot = (place: HTMLElement): uPlot => {
  const colour = (name: string) => (): string => getComputedStyle(place).getPropertyValue(name);
  return new uPlot(
    {
      ...SIZE,
      padding: [2, 1, 2, 1],
      cursor: { show: false },
      legend: { show: false },
      axes: [{ show: false }, { show: false }],
      scales: {
        x: { time: false, range: (_, __, newestMs) => [newestMs - WINDOW_MS, newestMs] },
        y: { range: (_, __, highestMs) => [0, Math.max(SCALE_MIN_MS, highestMs ?? 0)] },
      },
      series: [{}, { stroke: colour("--line"), fill: colour("--line-fill"), width: 1.25, points: { show: false } }],
    },
    [[], []],
    place,
  );
};
