// The bars themselves, drawn by uPlot.

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { listen } from "../../base/wait.ts";
import type { Histogram } from "../../node/histogram.ts";
import { localTime } from "../../search/clock.ts";
import { settings } from "../../state/settings.ts";
import { levelColour, levels } from "./levels.ts";
import { errorScale, magnified, stacked } from "./stack.ts";

const axisPx = 18;
const markPx = 40; // the widest time label
const leastPx = 2; // the minimum height of a level that has lines
const [minute, day] = [60_000, 86_400_000];

export function Plot({ histogram }: { histogram: Histogram | undefined }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const data = useRef<Histogram | undefined>(undefined);
  useLayoutEffect(() => {
    const u = new uPlot(optionsFor(box.current!, data), undefined, box.current!);
    plot.current = u;
    const fit = new ResizeObserver(() => u.setSize(sizeOf(box.current!)));
    fit.observe(box.current!);
    const unlisten = listen(matchMedia("(prefers-color-scheme: dark)"), "change", () => u.redraw());
    return () => {
      fit.disconnect();
      unlisten();
      u.destroy();
    };
  }, []);
  useLayoutEffect(() => {
    data.current = histogram;
    plot.current!.setData(heightsOf(histogram, box.current!.clientHeight - axisPx));
  }, [histogram]);
  // The theme or the time zone may have changed; it is applied by the next frame.
  useEffect(() => {
    const frame = requestAnimationFrame(() => plot.current!.redraw(false, true));
    return () => cancelAnimationFrame(frame);
  }, [settings.value]);
  return <div class="plot" ref={box} aria-hidden="true" />;
}

function sizeOf(box: HTMLElement): { width: number; height: number } {
  return { width: box.clientWidth, height: box.clientHeight };
}

// The highest end first: what is drawn later covers its lower part.
function heightsOf(h: Histogram | undefined, px: number): uPlot.AlignedData {
  if (!h) return [[], ...levels.map(() => [])];
  const none = h.counts.map(() => 0);
  const parts = levels.map((l) => (h.levels ? h.levels[l] : l === "" && h.counts) || none);
  const starts = h.counts.map((_, i) => h.from + i * h.width);
  return [starts, ...stacked(magnified(parts, errorScale(h)), leastPx / px).reverse()];
}

function optionsFor(box: HTMLElement, data: { current: Histogram | undefined }): uPlot.Options {
  const colour = (name: string) => {
    box.style.color = name; // resolved for the theme
    return getComputedStyle(box).color;
  };
  const bars = uPlot.paths.bars!({ size: [1, Infinity], align: 1, gap: 1 });
  return {
    ...sizeOf(box),
    ms: 1,
    padding: [0, 0, 0, 0],
    legend: { show: false },
    cursor: { show: false },
    tzDate: (ms) => {
      const { date, time } = localTime(ms);
      return new Date(`${date}T${time}`); // its fields are those of the page's clock
    },
    scales: {
      x: {
        range: () => {
          const { from, width, counts } = data.current ?? { from: 0, width: 1, counts: [0] };
          return [from, from + width * counts.length];
        },
      },
      y: { range: (_u, _min, max) => [0, max || 1] },
    },
    series: [
      {},
      ...[...levels].reverse().map((level) => ({
        paths: bars,
        points: { show: false },
        width: 0,
        fill: () => colour(levelColour(level)),
      })),
    ],
    axes: [
      {
        size: axisPx,
        gap: 3,
        space: 70,
        font: '11px system-ui, "Segoe UI", "DejaVu Sans", sans-serif',
        stroke: () => colour("var(--quiet)"),
        grid: { show: false },
        ticks: { show: false },
        values: (u, splits, _axis, _space, step) =>
          splits.map((ms) => (isCut(u.valToPos(ms, "x"), u.width) ? "" : timeMark(ms, step))),
      },
      { show: false },
    ],
  };
}

function isCut(middle: number, width: number): boolean {
  return middle < markPx / 2 || middle > width - markPx / 2;
}

// As much of a time as distinguishes it from the neighbouring labels.
function timeMark(ms: number, step: number): string {
  const { date, time } = localTime(ms);
  if (step >= day || (time.startsWith("00:00:00.000") && step >= minute)) return date.slice(5);
  return time.slice(0, step >= minute ? 5 : step >= 1000 ? 8 : 12);
}
