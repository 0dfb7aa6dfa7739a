// Parses the time up to which a result includes every line that the hosts wrote, according to their agents.

import { count, isObject, list, part, text, time } from "./json.ts";

export interface Holder {
  host: string;
  lines: number; // The number of lines that the host's agent has read but not yet delivered.
  until: number; // In ms, or NaN if unknown.
  silent: boolean;
}

export interface Sources {
  hosts: number;
  complete: number;
  until: number; // In ms, or NaN if unknown.
  toTheEnd: boolean; // True if the up-to-date hosts will add no more lines to the searched time range.
  late: boolean; // True if all hosts are lagging.
  lateHosts: string[]; // The hosts that are furthest behind, if `late` is set.
  holding: Holder[];
  more: number; // The number of hosts with undelivered lines that are omitted from `holding`.
}

// Returns undefined if the response has no information about sources.
export function sourcesOf(j: unknown): Sources | undefined {
  if (!isObject(j)) return undefined;
  return {
    hosts: count(j, "hosts") ?? 0,
    complete: count(j, "complete") ?? 0,
    until: time(j, "complete_until"),
    toTheEnd: j.to_the_end === true,
    late: j.late === true,
    lateHosts: list(j, "late_hosts").filter((h): h is string => typeof h === "string"),
    holding: list(j, "holding").filter((h) => typeof part(h, "host") === "string").map(holderOf),
    more: count(j, "more") ?? 0,
  };
}

function holderOf(j: unknown): Holder {
  return { host: text(j, "host"), lines: count(j, "lines") ?? 0, until: time(j, "until"), silent: part(j, "silent") === true };
}
