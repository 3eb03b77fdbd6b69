import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { CHART_WINDOW_MS } from "../model/activity.js";

export interface TimeChartProps {
  /** The description that screen readers announce instead of the chart. */
  readonly label: string;
  readonly timesMs: readonly number[];
  /** The value at each time, or `null` where it is unknown. */
  readonly values: readonly (number | null)[];
  /** The minimum upper bound of the y-axis, so that small fluctuations do not look like a problem. */
  readonly scaleMin: number;
  readonly format: (value: number) => string;
}

const HEIGHT = 160;
const MINUTE_MS = 60_000;

/** Draws a chart of a value over the last five minutes. */
export const TimeChart = ({ label, timesMs, values, scaleMin, format }: TimeChartProps) => {
  const place = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  useEffect(() => {
    const element = place.current;
    if (element === null) return;
    const drawn = createPlot(element, scaleMin, format);
    plot.current = drawn;
    const sizes = new ResizeObserver(() => drawn.setSize({ width: element.clientWidth, height: HEIGHT }));
    sizes.observe(element);
    // The colours depend on the colour scheme.
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    const redraw = (): void => drawn.redraw();
    scheme.addEventListener("change", redraw);
    return () => {
      sizes.disconnect();
      scheme.removeEventListener("change", redraw);
      drawn.destroy();
    };
  }, [scaleMin, format]);
  useEffect(() => {
    // uPlot draws no axes if there is no data, so give an empty chart one point without a value.
    plot.current?.setData(timesMs.length === 0 ? [[CHART_WINDOW_MS], [null]] : [[...timesMs], [...values]]);
  }, [timesMs, values]);
  return <div class="chart" ref={place} role="img" aria-label={label} />;
};

const createPlot = (place: HTMLElement, scaleMin: number, format: (value: number) => string): uPlot => {
  const colour = (name: string) => (): string => getComputedStyle(place).getPropertyValue(name);
  const axis = {
    stroke: colour("--ink-soft"),
    font: `12px ${getComputedStyle(place).fontFamily}`,
    ticks: { show: false },
  };
  const minutes = [4, 3, 2, 1, 0];
  const newestOf = ({ data: [timesMs] }: uPlot): number => timesMs[timesMs.length - 1] ?? CHART_WINDOW_MS;
  return new uPlot(
    {
      width: place.clientWidth,
      height: HEIGHT,
      padding: [8, 16, 0, 0],
      cursor: { show: false },
      legend: { show: false },
      axes: [
        {
          ...axis,
          size: 24,
          grid: { show: false },
          splits: (chart) => minutes.map((ago) => newestOf(chart) - ago * MINUTE_MS),
          values: () => minutes.map((ago) => (ago === 0 ? "now" : `−${ago} min`)),
        },
        {
          ...axis,
          size: 48,
          space: 45,
          grid: { stroke: colour("--rule"), width: 1 },
          values: (_, splits) => splits.map(format),
        },
      ],
      scales: {
        x: { time: false, range: (chart) => [newestOf(chart) - CHART_WINDOW_MS, newestOf(chart)] },
        y: { range: (_, __, highest) => [0, Math.max(scaleMin, 1.1 * (highest ?? 0))] },
      },
      series: [{}, { stroke: colour("--line"), fill: colour("--line-fill"), width: 1.5, points: { show: false } }],
    },
    [[], []],
    place,
  );
};
