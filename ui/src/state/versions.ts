// Finds the software versions that were deployed. The search only selects the services. Their versions come from all of
// their lines on disk, so a version is found even if none of its lines match.

import { collectInto, readAnswer } from "../node/answer.ts";
import { calculate } from "../node/calc.ts";
import { askCounted } from "../node/counted.ts";
import { readSample, readTally } from "../node/fields.ts";
import { isVersion, serviceField, withLevel, type LogRecord } from "../node/record.ts";
import { ask, disksOnly } from "../search/ask.ts";
import { fieldIs, where, type Condition } from "../search/condition.ts";
import { escapeRegex } from "../search/params.ts";
import { fixed, type Range } from "../search/range.ts";
import { asksForAll, emptySearch, type Search } from "../search/search.ts";
import { precedingServices } from "./findings.ts";
import { valueOf } from "./line_values.ts";
import { sourceConditions } from "./source_results.ts";

export interface Version {
  name: string; // The service name followed by the version.
  value: string;
  time: number; // The time of the version's first line, in ms.
}

const checkedMax = 12; // At most this many versions are checked, newest first.
const hourMs = 3_600_000;
const patienceMs = 15_000;
const groupsMax = "1000";
const namedMax = 30; // A condition that names more services could make the URL too long.

const replacedLinesMin = 20; // A value that gave way to another one after fewer lines was not a deployment.
const protocol = /^(0x|(d?tls|ssl|https?|quic|spdy|ssh|smb|nfs|snmp|socks|ip|rdp|ntp)[ _/-]?v?\d)/i;
const plainNumber = /^v?\d{1,2}(\.\d)?$/i; // Protocols and data formats are numbered like this, but so is some software.
const places = ["host", "hostname", "pod", "instance"];

const versionFields = new Set<string>(); // The version fields that any search has had so far.

// Returns the new versions, oldest first. `known` has the version fields of the matching lines.
// If `alsoEarlier` is true, the result includes versions that were deployed before the range and still run in it.
export async function newVersions(s: Search, known: readonly string[], range: Range, stale: AbortSignal, alsoEarlier = false): Promise<Version[]> {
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
  const found = await Promise.all((alsoEarlier ? known : [...versionFields]).map((field) => versionsIn(field, services, range, alsoEarlier, over)));
  return [...new Map(found.flat().map((v) => [v.name, v])).values()].sort((a, b) => a.time - b.time);
}

// The empty name stands for lines that have no service.
async function servicesOf(s: Search, times: Record<string, string>, over: AbortSignal): Promise<string[]> {
  const { value } = await askCounted(ask("fields", s, { ...times, name: serviceField, limit: groupsMax }), readTally, over);
  const unnamed = value && value.total > value.lines ? [""] : [];
  return [...(value?.values.map((v) => v.value) ?? []), ...unnamed, ...precedingServices()];
}

// If `services` is undefined, the versions of all services are returned.
async function versionsIn(field: string, services: string[] | undefined, range: Range, alsoEarlier: boolean, over: AbortSignal): Promise<Version[]> {
  const canName = services && services.length <= namedMax && !services.includes("");
  const conditions = canName ? [where(`${serviceField}~^(${services.map(escapeRegex).join("|")})$`)] : [];
  const seenIn = async (time: Range, buckets: string) => {
    const asked = { calc: "count", by: `${serviceField},${field}`, buckets, limit: groupsMax, ...disksOnly };
    const { value } = await calculate({ ...emptySearch, conditions }, time, asked, over);
    const rows = value?.rows.filter(({ values: [service, version] }) => version && !protocol.test(version) && (!services || services.includes(service!)));
    return new Map(rows?.map((row) => [row.value, row.values]));
  };
  const now = await seenIn(range, "20");
  if (now.size === 0) return [];
  const before = alsoEarlier ? new Set<string>() : await seenIn({ from: range.from - hourMs, to: range.from - 1 }, "1");
  const found: Version[] = [];
  for (const [, [service, version]] of [...now].filter(([key]) => !before.has(key)).reverse().slice(0, checkedMax)) {
    const ofService = service ? fieldIs("service_name", service)! : where("!service_name");
    const first = await outermostLine([ofService, fieldIs(field, version!)!], over);
    if (!first || (first.time < range.from && !alsoEarlier)) continue;
    // A version counts as new only if the service has earlier lines. Unless it is a label, these must have another
    // version, because many programs log their version only when they start.
    const isLabel = first.labels?.some(([name]) => name === field);
    const earlier = await outermostLine(isLabel ? [ofService] : [ofService, where(field)], over);
    if (earlier && earlier.time < first.time && (isLabel || (await isDeployed(first, ofService, field, version!, over)))) {
      found.push({ name: `${service} ${version}`, value: version!, time: first.time });
    }
  }
  return found;
}

// A deployed version replaces the previous one in its source, whereas a protocol's version varies from line to line.
// Replicas may share a source, so two versions may alternate for up to half of the newer one's lifetime.
async function isDeployed(first: LogRecord, ofService: Condition, field: string, version: string, over: AbortSignal): Promise<boolean> {
  const isPlain = plainNumber.test(version);
  // In a log of requests, "host" names the requested site, and a plain number is probably the version of HTTP.
  const ofPlace = (isPlain ? [] : places).flatMap((name) => {
    const value = valueOf({ ...first, key: 0 }, name);
    return (value && fieldIs(name, value)) || [];
  });
  const conditions = [ofService, where(field), ...sourceConditions(first), ...ofPlace];
  const newest = { order: "desc" };
  const [last, latest] = await Promise.all([outermostLine([...conditions, fieldIs(field, version)!], over, newest), outermostLine(conditions, over, newest)]);
  if (!last || !latest) return false;
  const asked = { calc: "count", by: field, buckets: "20", ...disksOnly };
  const { value } = await calculate({ ...emptySearch, conditions }, { from: first.time, to: last.time }, asked, over);
  const rows = value?.rows.filter((row) => row.lines > 0) ?? [];
  const own = rows.filter((row) => row.value === version);
  const contested = new Set(rows.filter((row) => row.value !== version).map((row) => row.from));
  if (own.filter((row) => !contested.has(row.from)).length <= contested.size) return false;
  const [isCurrent, isLasting] = [last.ulid === latest.ulid, own.reduce((sum, row) => sum + row.lines, 0) >= replacedLinesMin];
  return isPlain ? isCurrent && isLasting : isCurrent || isLasting;
}

// Returns the first matching line in the requested order, or undefined if it cannot be determined with certainty.
async function outermostLine(conditions: Condition[], over: AbortSignal, more = {}): Promise<LogRecord | undefined> {
  const lines: LogRecord[] = [];
  let state = "";
  const url = ask("query", { ...emptySearch, conditions }, { from: "87600h", to: "now", limit: "1", ...withLevel, ...disksOnly, ...more });
  const end = await readAnswer(url, over, { ...collectInto(lines), coverage: (c) => (state = c.state) });
  return end.kind === "done" && state !== "partial" ? lines[0] : undefined;
}
