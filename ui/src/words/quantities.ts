// Formats quantities with three significant digits and a unit, so that they are easy to read at a glance.

import { counted, number, t } from "./words.ts";

function short(n: number): string {
  return n >= 100 ? n.toFixed(0) : n >= 10 ? n.toFixed(1).replace(/\.0$/, "") : n.toFixed(2).replace(/\.?0+$/, "");
}

function scaled(n: number, units: readonly string[]): string {
  let i = 0;
  for (; n >= 999.5 && i < units.length - 1; i++) n /= 1000;
  return short(n) + units[i]!;
}

export function bytes(n: number): string {
  return scaled(n, [" B", " kB", " MB", " GB", " TB", " PB"]);
}

export const dollars = (n: number): string => (n > 0 && n < 0.005 ? "< $0.01" : `$${n.toFixed(2)}`);

// Abbreviates a number, so that 12,345 becomes "12.3k".
export function rounded(n: number): string {
  return scaled(n < 10 ? n : Math.round(n), ["", "k", "M", "G"]);
}

export const roundedLines = (n: number): string => (n === 1 ? t("1 line") : t("{n} lines", { n: rounded(n) }));

// Returns text such as "3 nodes" or "2 of 3 nodes".
export function ofNodes(alive: number, all = alive): string {
  return alive === all ? counted(all, "1 node", "{n} nodes") : t("{n} of {all} nodes", { n: alive, all });
}

export function lasting(seconds: number): string {
  if (seconds < 120) return t("{n} s", { n: Math.round(seconds) });
  if (seconds < 7200) return t("{n} min", { n: Math.round(seconds / 60) });
  if (seconds < 172_800) return t("{n} h", { n: Math.round(seconds / 3600) });
  return t("{n} days", { n: Math.round(seconds / 86_400) });
}

// Formats the change from `before` (which must not be 0) to `now` as "+12 %" or "−40 %". If the value has at least
// tripled, the change is formatted as a factor such as "×25".
export function growth(before: number, now: number): string {
  if (now >= 3 * before) return `×${rounded(Math.round((10 * now) / before) / 10)}`;
  const percent = Math.round((100 * (now - before)) / before);
  return `${percent < 0 ? "−" : percent > 0 ? "+" : "±"}${Math.abs(percent)} %`;
}

export const perSecond: Record<string, number> = { seconds: 1, ms: 1e3, us: 1e6, ns: 1e9 };

// Formats the result of a calculation. `unit` is a time unit, "bytes", "rate", "percent" or empty. Plain numbers
// below one million keep all of their integer digits.
export function measured(n: number, unit: string): string {
  if (n < 0) return `−${measured(-n, unit)}`;
  if (unit === "bytes") return bytes(n);
  // A share just below 100% gets more digits, so that it is not rounded up to 100%.
  if (unit === "percent") return `${n > 99.9 && n < 100 ? Math.min(99.999, Number(n.toFixed(3))) : measured(n, "")}%`;
  if (unit === "rate") return t("{n}/s", { n: measured(n, "") });
  if (!perSecond[unit]) return n >= 1e6 ? rounded(n) : n >= 100 ? number(Math.round(n)) : String(Number(n.toPrecision(3)));
  n /= perSecond[unit];
  if (n >= 120) return lasting(n);
  if (n >= 0.9995 || n === 0) return t("{n} s", { n: short(n) });
  return t("{n} ms", { n: n >= 0.001 ? short(n * 1000) : Number((n * 1000).toPrecision(3)) });
}
