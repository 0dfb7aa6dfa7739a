// A record as the page keeps it, and how one line of the node's NDJSON becomes one.

import { asText, count, entries, isObject, list, parseJson, part, text, time } from "./json.ts";
import type { Notice } from "./said.ts";
import { sourcesOf, type Sources } from "./sources.ts";

export interface LogRecord {
  ulid: string;
  time: number; // ms since 1970, NaN where the node's text is no time
  topic: string;
  // The line. A byte that is not UTF-8 stands as U+DC00 + byte, which no valid text can hold.
  line: string;
  continuation: boolean;
  labels?: [string, string][]; // where it comes from; left out where the node does not know
  level?: string; // as the node reads it; left out if the line has none
  service?: string; // likewise
  formatFields?: [string, string][]; // The fields that the line's log format provides, which only the node can read.
  fieldValue?: string; // The value of a field that the query requested, other than the level and the service.
}

export const serviceField = "service_name";
export const isVersion = (field: string): boolean => /^((app|service)[._])?version$/.test(field);
const noService = "unknown_service";

// The node names each line's level and service, so that rows agree with the bars and with conditions on them.
export const withLevel = { fields: `level,${serviceField}`, format_fields: "1" };

// What the node says at the end of an answer about its completeness.
export interface Coverage {
  state: string; // full, degraded, partial; empty where the node did not say
  missing: string[];
  unreachable?: string[]; // The entries of `missing` about ingesters that may still be receiving lines.
  late?: string[]; // The entries of `missing` about lines that arrived too late for a live stream.
  givenUp?: string[]; // by hand: what only these held is not here
  recoverable?: boolean; // True if some of `givenUp` describes lines that still exist, such as an archive that was not adopted.
  dropRules?: string[]; // that bear on its range and topics, as sentences
  dropDurations?: Record<string, number>; // For each of these sentences whose rule has ended, how long it applied (ms).
  coded?: ReadonlyMap<string, Notice>; // The sentences in `missing` and `givenUp` for which the node sent details.
  since?: number; // complete from here on (ms): older records are past their retention
  cutBySize?: boolean; // they were deleted early instead, by a store's size limit
  onDisksSince?: number; // older records are only in a bucket (ms)
  sources?: Sources; // what those who write have handed over
  explain?: unknown; // Describes how the query was executed. See explain.ts.
  sorted?: SortSummary;
}

export interface SortSummary {
  matches: number;
  lines: number; // The number of matches that were sorted.
  withoutField: number;
  otherKinds: number; // The number of matches whose value is not of the most frequent kind.
}

export type Parsed =
  | { kind: "record"; record: LogRecord }
  | { kind: "coverage"; coverage: Coverage }
  | { kind: "malformed" };

export function parseLine(json: string): Parsed {
  const j = parseJson(json);
  if (typeof part(j, "ulid") === "string") return readRecord(j);
  if (typeof part(j, "coverage") === "string") return { kind: "coverage", coverage: readCoverage(j) };
  return { kind: "malformed" };
}

function readRecord(j: unknown): Parsed {
  const line = lineOf(j);
  if (typeof line !== "string") return { kind: "malformed" };
  const continuation = part(j, "continuation") === true;
  const record: LogRecord = { ulid: text(j, "ulid"), time: time(j, "time"), topic: text(j, "topic"), line, continuation };
  const pairs = (key: string) => entries(j, key).filter((pair): pair is [string, string] => typeof pair[1] === "string");
  if (isObject(part(j, "labels"))) record.labels = pairs("labels");
  if (isObject(part(j, "format_fields"))) record.formatFields = pairs("format_fields");
  const level = text(part(j, "fields"), "level");
  if (level) record.level = level;
  const service = text(part(j, "fields"), serviceField);
  if (service && service !== noService) record.service = service;
  const requested = entries(j, "fields").find(([name]) => name !== "level" && name !== serviceField);
  if (requested) record.fieldValue = String(requested[1]);
  return { kind: "record", record };
}

// Where the line is not all UTF-8, "line" may be there, too, with U+FFFD for each other byte.
function lineOf(j: unknown): unknown {
  const encoded = part(j, "line_base64");
  if (typeof encoded !== "string") return part(j, "line");
  try {
    return decodeBytes(Uint8Array.from(atob(encoded), (c) => c.charCodeAt(0)));
  } catch {
    return undefined;
  }
}

function codedGaps(sentences: readonly string[], details: readonly unknown[]): Notice[] {
  const valuesOf = (index: number) => Object.fromEntries(Object.entries(details[index] ?? {}).map(([name, value]) => [name, asText(value)]));
  return sentences.slice(0, details.length).map((sentence, index) => ({ text: sentence, code: "gap", values: valuesOf(index) }));
}

export function readCoverage(j: unknown): Coverage {
  const [all, since, sources] = [list(j, "given_up").map(asText), time(j, "since"), sourcesOf(part(j, "sources"))];
  const coverage: Coverage = { state: text(j, "coverage"), missing: list(j, "missing").map(asText) };
  for (const [key, kind] of [["unreachable", "ingester_unreachable"], ["late", "late_lines"]] as const) {
    const sentences = coverage.missing.filter((_, index) => text(list(j, "missing_details")[index], "kind") === kind);
    if (sentences.length > 0) coverage[key] = sentences;
  }
  const details = list(j, "given_up_details");
  const dropRules = all.filter((_, index) => text(details[index], "kind") === "drop_rule");
  const givenUp = all.filter((sentence) => !dropRules.includes(sentence));
  if (dropRules.length > 0) {
    const durations = all.map((sentence, index) => [sentence, (count(details[index], "to_ms") ?? 0) - (count(details[index], "from_ms") ?? 0)] as const);
    coverage.dropRules = dropRules;
    coverage.dropDurations = Object.fromEntries(durations.filter(([, ms]) => ms > 0));
  }
  if (givenUp.length > 0) coverage.givenUp = givenUp;
  const coded = [...codedGaps(coverage.missing, list(j, "missing_details")), ...codedGaps(all, details)];
  if (coded.length > 0) coverage.coded = new Map(coded.map((gap) => [gap.text, gap]));
  if (details.some((detail) => text(detail, "kind") === "unreadable")) coverage.recoverable = true;
  if (!Number.isNaN(since)) coverage.since = since;
  if (part(j, "cut_by_size") === true) coverage.cutBySize = true;
  if (text(j, "on_disks_since")) coverage.onDisksSince = time(j, "on_disks_since");
  if (sources) coverage.sources = sources;
  if (part(j, "explain")) coverage.explain = part(j, "explain");
  const sorted = part(j, "sorted");
  const n = (key: string) => count(sorted, key) ?? 0;
  if (sorted) coverage.sorted = { matches: n("matches"), lines: n("lines"), withoutField: n("without_field"), otherKinds: n("other_kinds") };
  return coverage;
}

// UTF-8 where it is UTF-8; every other byte by itself, see LogRecord.line.
export function decodeBytes(bytes: Uint8Array): string {
  const strict = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  const parts: string[] = [];
  let plain = 0; // start of the valid run before i
  let i = 0;
  const flush = () => {
    if (plain < i) parts.push(strict.decode(bytes.subarray(plain, i)));
  };
  while (i < bytes.length) {
    const n = sequenceLength(bytes, i);
    if (n > 0) {
      i += n;
      continue;
    }
    flush();
    parts.push(String.fromCharCode(0xdc00 + bytes[i]!));
    plain = ++i;
  }
  flush();
  return parts.join("");
}

// Length of the valid UTF-8 sequence at i, 0 where there is none.
function sequenceLength(b: Uint8Array, i: number): number {
  const c = b[i]!;
  if (c < 0x80) return 1;
  const n = c >= 0xc2 && c < 0xe0 ? 2 : c >= 0xe0 && c < 0xf0 ? 3 : c >= 0xf0 && c < 0xf5 ? 4 : 0;
  if (n === 0 || i + n > b.length) return 0;
  for (let k = 1; k < n; k++) if ((b[i + k]! & 0xc0) !== 0x80) return 0;
  const second = b[i + 1]!;
  if (c === 0xe0 && second < 0xa0) return 0; // overlong
  if (c === 0xed && second > 0x9f) return 0; // surrogates
  if (c === 0xf0 && second < 0x90) return 0; // overlong
  if (c === 0xf4 && second > 0x8f) return 0; // above U+10FFFF
  return n;
}
