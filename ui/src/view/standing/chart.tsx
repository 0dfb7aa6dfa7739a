// Charts the number of lines in an alert's window at each evaluation, and draws the threshold as a line.

import type { JSX } from "preact";
import { moment } from "../../search/clock.ts";
import { fires, nearestToFiring, type Judged, type Rule } from "../../standing/rule.ts";
import { measured, rounded } from "../../words/quantities.ts";
import { number, t } from "../../words/words.ts";

const barsMost = 160;
const tall = 100;
const seen = 3;

interface ChartProps {
  judged: Judged;
  rule: Rule;
  since?: number; // The start of the rule's current alert in ms, or Infinity if it has none. A preview omits this.
}

// The bars are computed from the stored lines, so they can also cross the threshold at times when the rule did not exist,
// was paused or was outside its hours. Only the bars since the alert began are therefore shown as firing.
export function Chart({ judged, rule, since = -Infinity }: ChartProps): JSX.Element {
  const limit = rule.more || rule.fewer || 0;
  const each = Math.ceil(judged.lines.length / barsMost) || 1;
  const bars = narrowed(judged.lines, each, rule);
  const end = Math.min(Date.now(), judged.from + judged.width * judged.lines.length);
  const positionOf = (time: number) => (time - judged.from) / (judged.width * each);
  const [start, width] = [positionOf(since), Math.max(1, positionOf(end))];
  const kinds = bars.map((n, i) => (!fires(n, rule) ? "calm" : i + 1 > start ? "fires" : "earlier"));
  const startShare = Math.max(0, Math.min(1, start / width));
  const top = Math.max(limit * 1.3, ...bars.filter(Number.isFinite)) || 1;
  const amount = (n: number) => measured(n, judged.unit ?? "");
  const high = (n: number) => (tall * n) / top || 0;
  // Bars for which the alert fires have their own colour, and a minimum height so that they are visible even at zero
  // lines.
  const drawn = (kind: string) =>
    bars
      .map((n, i) => (kinds[i] === kind ? `M${i} ${tall}h.85v${-Math.max(high(n), kind === "calm" ? 0 : seen)}h-.85z` : ""))
      .join("");
  const most = Math.max(0, ...judged.lines.filter(Number.isFinite));
  const told = rule.calc
    ? `${t("max")} ${amount(most)}`
    : t("The peak is {most} lines per window, and the threshold is {limit}", { most: number(most), limit: number(limit) });
  return (
    <figure class="judged" aria-label={told}>
      <div class="drawn">
        {Number.isFinite(since) && (
          <div class={startShare > 0.5 ? "alert-period late" : "alert-period"} style={{ left: `${100 * startShare}%` }}>
            <span>{t("firing since {time}", { time: moment(since) })}</span>
          </div>
        )}
        <svg viewBox={`0 0 ${width} ${tall}`} preserveAspectRatio="none" aria-hidden="true">
          {["calm", "earlier", "fires"].map((kind) => <path class={kind} d={drawn(kind)} />)}
          <line x1="0" x2={bars.length} y1={tall - high(limit)} y2={tall - high(limit)} />
        </svg>
        <span class="limit" style={{ bottom: `${high(limit)}%` }}>
          {rule.calc ? amount(limit) : rounded(limit)}
        </span>
      </div>
      <figcaption>
        <span>{moment(judged.from)}</span>
        {rule.calc && <span>{told}</span>}
        <span>{moment(end)}</span>
        {kinds.includes("earlier") && <span class="note">{t("Yellow bars crossed the threshold, but are not part of a current alert. The rule may not have been running then.")}</span>}
      </figcaption>
    </figure>
  );
}

// Merges neighbouring bars, keeping the value that is closest to firing.
function narrowed(lines: readonly number[], each: number, rule: Rule): number[] {
  const out: number[] = [];
  for (let i = 0; i < lines.length; i += each) out.push(nearestToFiring(lines.slice(i, i + each), rule));
  return out;
}
