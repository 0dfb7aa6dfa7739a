// A search without its time range, as documents store it.

import { joinAlternatives } from "./params.ts";
import { fromAddress, setPattern, type Search } from "./search.ts";

// The audit log is left out unless a condition names it.
const auditTopic = "oklog-audit";

export function questionOf(s: Search): string {
  const p = new URLSearchParams(s.q === "" ? {} : { q: s.q });
  setPattern(p, s);
  if (![...p.getAll("where"), ...p.getAll("search")].some((w) => w.includes(auditTopic))) p.set("audit", "no");
  return p.toString();
}

// Covers the last hour. A question with several alternative words, which the command line can write, becomes
// a regular expression.
export function searchOf(question: string): Search {
  const p = new URLSearchParams(question);
  for (const other of ["from", "to", "window", "live", "line", "column", "order"]) p.delete(other);
  joinAlternatives(p);
  return fromAddress(`?${p.toString()}`).search;
}
