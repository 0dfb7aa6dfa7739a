// Finds the software versions that first appeared within the search's time range. The search only selects the services.
// Their versions come from all of their lines on disk, so a version is found even if none of its lines match.

import { collectInto, readAnswer } from "../node/answer.ts";
import { calculate } from "../node/calc.ts";
import { askCounted } from "../node/counted.ts";
import { readSample, readTally } from "../node/fields.ts";
import { isVersion, serviceField, type LogRecord } from "../node/record.ts";
import { ask, disksOnly } from "../search/ask.ts";
import { fieldIs, where, type Condition } from "../search/condition.ts";
import { escapeRegex } from "../search/params.ts";
import { fixed, type Range } from "../search/range.ts";
import { asksForAll, emptySearch, type Search } from "../search/search.ts";
import { precedingServices } from "./findings.ts";

export interface Version {
  name: string; // The service name followed by the version.
  time: number; // The time of the version's first line, in ms.
}

const checkedMax = 12; // At most this many versions are checked, newest first.
const hourMs = 3_600_000;
const patienceMs = 15_000;
const groupsMax = "1000";
const namedMax = 30; // A condition that names more services could make the URL too long.

const versionFields = new Set<string>(); // The version fields that any search has had so far.

// Returns the new versions, oldest first. `known` has the version fields of the matching lines.
export async function newVersions(s: Search, known: readonly string[], range: Range, stale: AbortSignal): Promise<Version[]> {
  if (!(range.from > 0)) return [];
  const over = AbortSignal.any([stale, AbortSignal.timeout(patienceMs)]);
  const times = { ...fixed(emptySearch, range), ...disksOnly };
  for (const name of known) versionFields.add(name);
  // The service that preceded a finding may keep its version in a field that the matching lines do not have.
  if ((versionFields.size === 0 || precedingServices().length > 0) && !asksForAll(s)) {
    const { value } = await askCounted(ask("fields", emptySearch, { ...times, limit: "1" }), readSample, over);
    for (const { name } of value?.fields ?? []) if (isVersion(name)) versionFields.add(name);
  }
  if (versionFields.size === 0) return [];
  const services = asksForAll(s) ? undefined : await servicesOf(s, times, over);
  if (services?.length === 0) return [];
  const found = await Promise.all([...versionFields].map((field) => versionsIn(field, services, range, over)));
  return [...new Map(found.flat().map((v) => [v.name, v])).values()].sort((a, b) => a.time - b.time);
}

// The empty name stands for lines that have no service.
async function servicesOf(s: Search, times: Record<string, string>, over: AbortSignal): Promise<string[]> {
  const { value } = await askCounted(ask("fields", s, { ...times, name: serviceField, limit: groupsMax }), readTally, over);
  const unnamed = value && value.total > value.lines ? [""] : [];
  return [...(value?.values.map((v) => v.value) ?? []), ...unnamed, ...precedingServices()];
}

// If `services` is undefined, the versions of all services are returned.
async function versionsIn(field: string, services: string[] | undefined, range: Range, over: AbortSignal): Promise<Version[]> {
  const canName = services && services.length <= namedMax && !services.includes("");
  const conditions = canName ? [where(`${serviceField}~^(${services.map(escapeRegex).join("|")})$`)] : [];
  const seenIn = async (time: Range, buckets: string) => {
    const asked = { calc: "count", by: `${serviceField},${field}`, buckets, limit: groupsMax, ...disksOnly };
    const { value } = await calculate({ ...emptySearch, conditions }, time, asked, over);
    const rows = value?.rows.filter(({ values: [service, version] }) => version && (!services || services.includes(service!)));
    return new Map(rows?.map((row) => [row.value, row.values]));
  };
  const now = await seenIn(range, "20");
  if (now.size === 0) return [];
  const before = await seenIn({ from: range.from - hourMs, to: range.from - 1 }, "1");
  const found: Version[] = [];
  for (const [, [service, version]] of [...now].filter(([key]) => !before.has(key)).reverse().slice(0, checkedMax)) {
    const ofService = service ? fieldIs("service_name", service)! : where("!service_name");
    const time = await firstTime([ofService, fieldIs(field, version!)!], over);
    // A version counts as new only if the service has lines from before the version first appeared.
    if (time >= range.from && (await firstTime([ofService], over)) < time) found.push({ name: `${service} ${version}`, time });
  }
  return found;
}

// Returns the time of the first matching line, or NaN if it cannot be determined with certainty.
async function firstTime(conditions: Condition[], over: AbortSignal): Promise<number> {
  const lines: LogRecord[] = [];
  let state = "";
  const url = ask("query", { ...emptySearch, conditions }, { from: "87600h", limit: "1", ...disksOnly });
  const end = await readAnswer(url, over, { ...collectInto(lines), coverage: (c) => (state = c.state) });
  return end.kind === "done" && state !== "partial" ? (lines[0]?.time ?? NaN) : NaN;
}
