// Overlays a chart so that the user can select time buckets and zoom into them. For keyboard users, the overlay acts
// as a slider whose arrow keys move between buckets.

import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import type { Histogram } from "../../node/histogram.ts";
import { results } from "../../state/page.ts";
import { zoomOut, zoomTo } from "../../state/zoom.ts";
import { t } from "../../words/words.ts";
import { homeEnd, leftRight, step } from "../arrows.ts";
import { ends, linesOf, timeOf, whole, type Stretch } from "./stretch.ts";

interface PointerProps {
  h: Histogram;
  pointed: Stretch | undefined;
  point: (to: Stretch | undefined) => void;
  name: string; // The name of the chart.
  spoken: (s: Stretch) => string; // Describes the selection's figures for screen readers.
  open?: (selected: Stretch) => void; // Replaces zooming if the chart does not belong to the current search.
}

export function Pointer({ h, pointed, point, name, spoken, open }: PointerProps): JSX.Element {
  const drawing = useRef(false);
  const last = h.counts.length - 1;
  const barAt = (e: PointerEvent) => {
    const { left, width } = (e.currentTarget as Element).getBoundingClientRect();
    return Math.max(0, Math.min(last, Math.floor(((e.clientX - left) / width) * (last + 1))));
  };
  const leave = () => {
    drawing.current = false;
    point(undefined);
  };
  const zoom = (to: Stretch | undefined) => {
    leave();
    if (open) return to && open(to);
    const empty = to && h.total !== undefined && linesOf(h, to) === 0;
    if (to && !empty) zoomTo(timeOf(h, to, results.value.range.value));
  };
  const pressed = (e: KeyboardEvent) => {
    const next = step({ ...leftRight, ...homeEnd }, e.key, pointed?.at ?? last + 1, last + 1);
    if (next !== undefined) point({ begun: e.shiftKey ? (pointed?.begun ?? next) : next, at: next });
    else if (e.key === "Enter") zoom(pointed);
    else if (e.key === "Backspace" && !open) zoomOut();
    else if (e.key === "Escape" && pointed) leave();
    else return;
    e.preventDefault();
  };
  const [first, end] = pointed ? ends(pointed) : [0, -1];
  const percent = (bars: number) => `${(100 * bars) / (last + 1)}%`;
  return (
    <div
      class="pointer"
      role="slider"
      tabindex={0}
      aria-label={name}
      aria-description={t("Use the arrow keys to select a bar, with Shift to select several. Press Enter to show their lines, or Backspace to zoom out.")}
      aria-valuemin={0}
      aria-valuemax={last}
      aria-valuenow={pointed?.at ?? last}
      aria-valuetext={spoken(pointed ?? whole(h))}
      onKeyDown={pressed}
      onBlur={leave}
      onPointerDown={(e) => {
        if (e.button !== 0) return;
        e.currentTarget.setPointerCapture(e.pointerId);
        drawing.current = true;
        point({ begun: barAt(e), at: barAt(e) });
      }}
      onPointerMove={(e) => {
        const at = barAt(e);
        point({ begun: drawing.current ? (pointed?.begun ?? at) : at, at });
      }}
      onPointerUp={() => drawing.current && zoom(pointed)}
      onTouchEnd={(e) => e.preventDefault()} // Otherwise the touch would also click whatever appears there after the zoom.
      onPointerCancel={leave}
      onPointerLeave={leave}
    >
      {pointed && <div style={{ left: percent(first), width: percent(end + 1 - first) }} />}
    </div>
  );
}
