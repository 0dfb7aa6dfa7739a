// Quantities as people read them at a glance: three digits, and a unit.

import { counted, t } from "./words.ts";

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

// 12,345 as "12.3k".
export function rounded(n: number): string {
  return scaled(n < 10 ? n : Math.round(n), ["", "k", "M", "G"]);
}

export const roundedLines = (n: number): string => (n === 1 ? t("1 line") : t("{n} lines", { n: rounded(n) }));

// "3 nodes", or "2 of 3 nodes".
export function ofNodes(alive: number, all = alive): string {
  return alive === all ? counted(all, "1 node", "{n} nodes") : t("{n} of {all} nodes", { n: alive, all });
}

export function lasting(seconds: number): string {
  if (seconds < 120) return t("{n} s", { n: Math.round(seconds) });
  if (seconds < 7200) return t("{n} min", { n: Math.round(seconds / 60) });
  if (seconds < 172_800) return t("{n} h", { n: Math.round(seconds / 3600) });
  return t("{n} days", { n: Math.round(seconds / 86_400) });
}
