// The bars themselves, and the shadow of an earlier time.

import type { JSX } from "preact";
import { useCallback } from "preact/hooks";
import uPlot from "uplot";
import type { Histogram } from "../../node/histogram.ts";
import { countsBehind } from "../../state/shadow.ts";
import { levelColour, levels } from "./levels.ts";
import { errorScale, magnified, stacked } from "./stack.ts";
import { TimeChart, type Colour, type Look } from "./time_chart.tsx";

const leastPx = 2; // the minimum height of a level that has lines

export function Plot({ histogram, shadow }: { histogram: Histogram | undefined; shadow?: Histogram }): JSX.Element {
  const data = useCallback((px: number) => withShadow(heightsOf(histogram, px), histogram, shadow), [histogram, shadow]);
  return <TimeChart spans={histogram} data={data} look={look} />;
}

// The highest end first: what is drawn later covers its lower part.
function heightsOf(h: Histogram | undefined, px: number): uPlot.AlignedData {
  if (!h) return [[], ...levels.map(() => [])];
  const none = h.counts.map(() => 0);
  const parts = levels.map((l) => (h.levels ? h.levels[l] : l === "" && h.counts) || none);
  const starts = h.counts.map((_, i) => h.from + i * h.width);
  return [starts, ...stacked(magnified(parts, errorScale(h)), leastPx / px).reverse()];
}

// The shadow's area lies behind the bars, and its outline in front, where higher bars cannot hide it. Its last step
// needs a point to end at.
function withShadow(bars: uPlot.AlignedData, h: Histogram | undefined, shadow: Histogram | undefined): uPlot.AlignedData {
  const [starts = [], ...heights] = bars as (number | null)[][];
  const counts = h && countsBehind(h, shadow);
  const steps = counts ? [...counts, counts.at(-1) ?? null] : [...starts, null].map(() => null);
  const times = [...starts, h ? h.from + h.width * h.counts.length : 0] as number[];
  return [times, steps, ...heights.map((level) => [...level, null]), steps];
}

function look(colour: Colour): Look {
  const bars = uPlot.paths.bars!({ size: [1, Infinity], align: 1, gap: 1 });
  const steps = { paths: uPlot.paths.stepped!({ align: 1 }), points: { show: false } };
  return {
    range: (_u, _min, max) => [0, max || 1],
    series: [
      { ...steps, width: 0, fill: () => colour("var(--shadow)") },
      ...[...levels].reverse().map((level) => ({
        paths: bars,
        points: { show: false },
        width: 0,
        fill: () => colour(levelColour(level)),
      })),
      { ...steps, width: 1, stroke: () => colour("var(--shadow-edge)") },
    ],
  };
}
