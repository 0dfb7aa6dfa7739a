// Draws a time series chart with uPlot, using the UI's theme and time zone.

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { listen } from "../../base/wait.ts";
import type { Histogram } from "../../node/histogram.ts";
import { localTime } from "../../search/clock.ts";
import { settings } from "../../state/settings.ts";

const axisPx = 18;
const [scalePx, topPx] = [56, 15]; // These must match bars.css. All charts share them so that their axes align.
const markPx = 40; // The width of the widest time label.
const [minute, day] = [60_000, 86_400_000];

export type Colour = (css: string) => string; // Resolves a CSS colour for the current theme.

interface TimeChartProps {
  spans: Histogram | undefined;
  data: (heightPx: number) => uPlot.AlignedData; // Called again whenever a new function is passed.
  look: (colour: Colour) => Look; // Called only once.
}

export interface Look {
  series: uPlot.Series[];
  label: (value: number) => string; // Formats a label on the value axis.
  range: uPlot.Range.Function;
}

export function TimeChart({ spans, data, look }: TimeChartProps): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const shown = useRef<Histogram | undefined>(undefined);
  useLayoutEffect(() => {
    const u = new uPlot(optionsFor(box.current!, shown, look), undefined, box.current!);
    plot.current = u;
    const fit = new ResizeObserver(() => box.current && u.setSize(sizeOf(box.current)));
    fit.observe(box.current!);
    const unlisten = listen(matchMedia("(prefers-color-scheme: dark)"), "change", () => u.redraw());
    return () => {
      fit.disconnect();
      unlisten();
      u.destroy();
    };
  }, []);
  useLayoutEffect(() => {
    shown.current = spans;
    plot.current!.setData(data(box.current!.clientHeight - axisPx - topPx));
  }, [data]);
  // Redraw in the next frame, by which time any change of theme or time zone has been applied.
  useEffect(() => {
    const frame = requestAnimationFrame(() => plot.current!.redraw(false, true));
    return () => cancelAnimationFrame(frame);
  }, [settings.value]);
  return <div class="plot" ref={box} aria-hidden="true" />;
}

// Returns stacked bar series in these colours, listed from the bottom up. The series are drawn in reverse order, so
// that each one covers the lower part of the previous one.
export function barsOf(colours: string[], colour: Colour): uPlot.Series[] {
  const paths = uPlot.paths.bars!({ size: [1, Infinity], align: 1, gap: 1 });
  return colours.map((css) => ({ paths, points: { show: false }, width: 0, fill: () => colour(css) })).reverse();
}

function sizeOf(box: HTMLElement): { width: number; height: number } {
  return { width: box.clientWidth, height: box.clientHeight };
}

function optionsFor(box: HTMLElement, spans: { current: Histogram | undefined }, look: TimeChartProps["look"]): uPlot.Options {
  const colour = (name: string) => {
    box.style.color = name;
    return getComputedStyle(box).color;
  };
  const { series, label, range } = look(colour);
  const labels = {
    gap: 3,
    font: '11px system-ui, "Segoe UI", "DejaVu Sans", sans-serif',
    stroke: () => colour("var(--quiet)"),
    ticks: { show: false },
  };
  return {
    ...sizeOf(box),
    ms: 1,
    padding: [topPx, 0, 0, 0],
    legend: { show: false },
    cursor: { show: false },
    tzDate: (ms) => {
      const { date, time } = localTime(ms);
      return new Date(`${date}T${time}`); // This Date's local fields show the selected time zone.
    },
    scales: {
      x: {
        range: () => {
          const { from, width, counts } = spans.current ?? { from: 0, width: 1, counts: [0] };
          return [from, from + width * counts.length];
        },
      },
      y: { range },
    },
    series: [{}, ...series],
    axes: [
      {
        ...labels,
        size: axisPx,
        // Labels without seconds are short, so a narrow chart can place them closer together.
        space: (_u, _axis, from, to, px) => (px < 400 && to - from >= 5 * minute ? markPx + 4 : 70),
        grid: { show: false },
        values: (u, splits, _axis, _space, step) =>
          splits.map((ms) => (isCut(u.valToPos(ms, "x"), u.bbox.width / devicePixelRatio) ? "" : timeMark(ms, step))),
      },
      {
        ...labels,
        size: scalePx,
        space: (_u, _axis, _min, _max, px) => 8 + px / 9,
        grid: { width: 1, stroke: () => colour("var(--hover)") },
        values: (_u, splits) => splits.map(label),
      },
    ],
  };
}

function isCut(middle: number, width: number): boolean {
  return middle < markPx / 2 || middle > width - markPx / 2;
}

// Formats a time with just enough precision to distinguish it from the neighbouring labels.
function timeMark(ms: number, step: number): string {
  const { date, time } = localTime(ms);
  if (step >= day || (time.startsWith("00:00:00.000") && step >= minute)) return date.slice(5);
  return time.slice(0, step >= minute ? 5 : step >= 1000 ? 8 : 12);
}
