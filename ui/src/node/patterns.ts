// Lines grouped by their shape: GET /store/patterns.

import { count, isObject, list, part, text, time } from "./json.ts";

export interface Pattern {
  id: string; // the same on all nodes, and at all times
  text: string; // with <*> for the parts that vary
  example: string; // its newest line
  services: readonly string[]; // those with most of its lines first; may be empty
  lines: number;
  counts: readonly number[]; // over time
  level: string; // the most severe of its lines, or empty
  first: number; // ms
  last: number;
  growth: number; // of the later half of the range over the earlier one
  isNew?: "certain" | "probable";
}

export interface Patterns {
  shown: readonly Pattern[];
  distinct: number; // also those that are not shown
  ungrouped: number; // lines in no pattern, because there were too many shapes
  since?: Since; // only new patterns were asked for
}

export interface Since {
  time: number; // ms
  certain: boolean; // all that is stored from before was checked
  checkedFrom: number; // ms; if it is not certain, the beginning of the time that was checked
}

export function readPatterns(answer: unknown): Patterns | undefined {
  if (!Array.isArray(part(answer, "patterns"))) return undefined;
  const shown = list(answer, "patterns").map(readPattern).filter((p) => /^[\w-]+$/.test(p.id));
  const since = part(answer, "new");
  return {
    shown,
    distinct: count(answer, "distinct") ?? shown.length,
    ungrouped: count(answer, "ungrouped") ?? 0,
    ...(isObject(since) && { since: readSince(since) }),
  };
}

function readSince(j: unknown): Since {
  return { time: time(j, "since"), certain: part(j, "certain") === true, checkedFrom: time(j, "checked_from") };
}

function readPattern(j: unknown): Pattern {
  return {
    id: text(j, "id"), text: text(j, "pattern"), example: text(j, "example"), level: text(j, "level"),
    lines: count(j, "lines") ?? 0, counts: list(j, "counts").map((n) => (typeof n === "number" ? n : 0)),
    first: time(j, "first"), last: time(j, "last"), growth: count(j, "growth") ?? 1,
    services: list(j, "services").map((s) => text(s, "name")),
    isNew: (["certain", "probable"] as const).find((how) => how === part(j, "new")),
  };
}
