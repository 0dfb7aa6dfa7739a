// The time range of a search. "The last hour" keeps moving, but an answer covers one fixed hour.

import { windows, type Search, type Window } from "./search.ts";

export interface Range {
  from: number; // ms, both included
  to: number;
}

// A moment that a node counts back from its own "now".
function isRelative(time: string): boolean {
  return time === "" || time === "now" || /^(\d+(\.\d+)?[a-zµ]+)+$/.test(time);
}

// The search as a link that shows the same lines tomorrow.
export function withFixedTimes(s: Search, answered?: Range): Search {
  const { from = s.from, to = s.to } = fixed(s, answered);
  return { ...s, window: "absolute", from, to, live: false };
}

// The absolute times for loading more of an answer. Empty until the first answer has arrived.
export function fixed(s: Search, answered?: Range): { from?: string; to?: string } {
  const out: { from?: string; to?: string } = {};
  if (!answered) return out;
  const moving = s.window !== "absolute";
  if (!Number.isNaN(answered.from) && (moving || isRelative(s.from)))
    out.from = new Date(answered.from).toISOString();
  if (!Number.isNaN(answered.to) && (moving || isRelative(s.to)))
    out.to = new Date(answered.to).toISOString();
  return out;
}

// The same search over a range that reaches back to `time` (ms).
export function reaching(s: Search, time: number, now: number): Search {
  const window = s.window === "absolute" ? undefined : windows.find((w) => windowMs(w) >= windowMs("1h") && windowMs(w) > now - time + 60_000);
  return window ? { ...s, window } : { ...s, window: "absolute", from: new Date(time - 3_600_000).toISOString() };
}

// The same search over more of the past. Undefined if there is no longer range to offer.
export function wider(s: Search, answered?: Range): Search | undefined {
  if (s.window !== "absolute") {
    const window = windows[windows.indexOf(s.window) + 1];
    return window && { ...s, window };
  }
  if (!answered || Number.isNaN(answered.from + answered.to)) return undefined;
  const { from, to } = answered;
  return { ...s, from: new Date(from - 4 * Math.max(to - from, 60_000)).toISOString() };
}

const unitMs: Record<string, number> = { m: 60_000, h: 3_600_000, d: 86_400_000 };

export const windowMs = (window: Window): number => parseInt(window) * unitMs[window.slice(-1)]!;

// The range by the browser's clock, without asking a node. An end is NaN if only a node can tell it.
export function rangeAt({ window, from, to }: Search, now: number): Range {
  if (window !== "absolute") return { from: now - windowMs(window), to: now };
  const read = (time: string) => (/^\d{4}-/.test(time) ? Date.parse(time) : NaN);
  return { from: read(from), to: to === "" ? now : read(to) };
}
