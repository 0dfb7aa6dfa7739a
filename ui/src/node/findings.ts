// Parses the report of unusual events that GET /store/changes returns.

import type { Range } from "../search/range.ts";
import { count, list, part, text, texts, time } from "./json.ts";

// Selects a subset of the lines that were analyzed.
export interface LineChoice {
  search: string;
  extract: string; // An expression that extracts a duration from free text into a field. It may be empty.
  from: string;
  to: string;
}

// A finding, or an event that happened just before a finding.
export interface Fact {
  service: string;
  value: string; // A field and its value, such as "customer=acme". It may be empty.
  since: number; // ms
  summary: string; // A one-line example.
  pattern: string;
  similarLines: number; // For a rare line, the number of similar lines.
  show: LineChoice;
  justBefore?: Fact[]; // Only findings have preceding events.
}

export interface Finding extends Fact {
  kind: string;
  level: string;
  title: string; // Always in English.
  until: number; // NaN if the event is still ongoing.
  lines: number;
  usualLines: number;
  slower?: { field: string; percentile: number; now: number; usual: number; unit: string };
  shared: string[]; // Each entry has the same format as `value`.
  justBefore: Fact[]; // The preceding events, with version changes first.
  symptoms: Finding[];
  counts: number[];
  baseline?: Range; // The part of the report's baseline that this finding was compared with. See state/baseline.ts.
}

export interface Report {
  findings: Finding[];
  newErrors: Finding[]; // Errors that a service has not logged before, but that are too minor to be findings.
  history: string; // Either "enough", "shortened" or "too_little".
  usualFrom: number; // ms
  usualTo: number;
  lacksUsualLines?: boolean; // True if no lines match in the baseline.
  coarse: boolean;
  sampled: boolean;
}

export function readReport(j: unknown): Report | undefined {
  if (!Array.isArray(part(j, "findings"))) return undefined;
  return {
    findings: list(j, "findings").map(readFinding),
    newErrors: list(j, "new_errors").map(readFinding),
    history: text(j, "history"),
    usualFrom: time(j, "usual_from"),
    usualTo: time(j, "usual_to"),
    coarse: part(j, "coarse") === true,
    sampled: part(j, "sampled") === true,
  };
}

const readValue = (j: unknown) => text(j, "name") && `${text(j, "name")}=${text(j, "value")}`;

function readFact(j: unknown): Fact {
  const show = part(j, "show");
  return {
    service: text(j, "service") || texts(j, "services").join(", "),
    value: readValue(j),
    since: time(j, "since") || time(j, "at"),
    summary: text(j, "summary"),
    pattern: text(j, "pattern"),
    similarLines: count(j, "similar_lines") ?? 1,
    show: { search: text(show, "search"), extract: text(show, "extract"), from: text(show, "from"), to: text(show, "to") },
  };
}

function readFinding(j: unknown): Finding {
  return {
    ...readFact(j),
    kind: text(j, "kind"),
    level: text(j, "level"),
    title: text(j, "title"),
    until: time(j, "until"),
    lines: count(j, "lines") ?? 0,
    usualLines: count(j, "usual_lines") ?? 0,
    slower: readSlower(part(j, "slower")),
    shared: list(j, "shared").map(readValue),
    justBefore: list(j, "just_before").map(readFact).sort((a, b) => Number(!a.value) - Number(!b.value)),
    symptoms: list(j, "symptoms").map(readFinding),
    counts: list(j, "counts").map(Number),
  };
}

function readSlower(j: unknown): Finding["slower"] {
  if (!j) return undefined;
  return {
    field: text(j, "field"),
    percentile: count(j, "percentile") ?? 0,
    now: count(j, "seconds") ?? 0,
    usual: count(j, "usual_seconds") ?? 0,
    unit: part(j, "has_unit") === false ? "" : "seconds",
  };
}
