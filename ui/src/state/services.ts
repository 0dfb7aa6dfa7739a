// Counts each service's lines by time and level, and ranks the services by trouble.

import { askCounted, type Counted } from "../node/counted.ts";
import type { Finding, Report } from "../node/findings.ts";
import { readHistogram, sum, type Levels } from "../node/histogram.ts";
import { list, part } from "../node/json.ts";
import { serviceField } from "../node/record.ts";
import { ask } from "../search/ask.ts";
import { where, type Condition } from "../search/condition.ts";
import { fixed } from "../search/range.ts";
import type { Counter } from "./counted.ts";

export interface Volumes {
  byService: ReadonlyMap<string, Levels>; // The key "" counts the lines that have no service.
  omitted: number; // The number of lines in the groups beyond `groupsMax`.
}

export interface Service {
  name: string;
  levels: Levels;
  lines: number;
  errors: number; // This includes fatal lines.
  warnings: number;
  findings: Finding[]; // The most important finding comes first.
}

export const buckets = 40;
const groupsMax = 1000; // A node returns at most this many combinations of a service and a level.
const allLevels = ["fatal", "error", "warn", "info", "debug", "trace", ""];

// A node omits the smallest groups, which are often the errors. If it does, each half of the levels is counted again.
export const countServices: Counter<Volumes> = (s, range, stale, show) => {
  const asked = { ...fixed(s, range), by: `${serviceField},level`, buckets: String(buckets), limit: String(groupsMax), progress: "1" };
  const count = async (levels: string[]): Promise<Counted<Volumes>> => {
    const isFirst = levels === allLevels;
    const conditions = isFirst ? s.conditions : [...s.conditions, levelAmong(levels)];
    const whole = await askCounted(ask("histogram", { ...s, conditions }, asked), readVolumes, stale, isFirst ? show : undefined);
    if (whole.state !== "done" || whole.value!.omitted === 0 || levels.length === 1) return whole;
    const half = levels.length >> 1;
    return combined(...(await Promise.all([count(levels.slice(0, half)), count(levels.slice(half))])));
  };
  return count(allLevels);
};

// Only a negated condition can select the lines that have no level.
function levelAmong(levels: readonly string[]): Condition {
  const others = allLevels.filter((level) => !levels.includes(level));
  return where(levels.includes("") ? `level!~^(${others.join("|")})$` : `level~^(${levels.join("|")})$`);
}

function combined(a: Counted<Volumes>, b: Counted<Volumes>): Counted<Volumes> {
  const failed = [a, b].find(({ state }) => state !== "done");
  if (failed) return { ...failed, value: undefined };
  const byService = new Map(a.value!.byService);
  for (const [name, levels] of b.value!.byService) byService.set(name, { ...byService.get(name), ...levels });
  return { ...(a.coverage?.state === "partial" ? a : b), value: { byService, omitted: a.value!.omitted + b.value!.omitted } };
}

export function readVolumes(answer: unknown): Volumes | undefined {
  const groups = readHistogram(answer)?.levels;
  if (!groups) return undefined;
  const byService = new Map<string, Levels>();
  for (const [group, counts] of Object.entries(groups)) {
    // A group's name is a CSV row, so a service that contains a comma or a quote is quoted.
    const [, quoted, plain, level = ""] = /^(?:"((?:[^"]|"")*)"|([^,]*)),?(.*)$/s.exec(group)!;
    const name = quoted?.replaceAll('""', '"') ?? plain!;
    const known = byService.get(name);
    if (sum(counts) > 0) byService.set(name, { ...known, [level]: counts.map((n, i) => n + (known?.[level]?.[i] ?? 0)) });
  }
  return { byService, omitted: sum(list(part(answer, "by"), "others").map(Number)) };
}

const servicesOf = ({ kind, service }: Finding) => (kind === "place" ? service.split(", ") : [service]).filter(Boolean);
const isTrouble = ({ kind, level }: Finding) => !["new", "more"].includes(kind) || ["fatal", "error", "warn"].includes(level);

// Services with a worrying finding come first, in the report's order, followed by those with the most errors. If
// `withSilent` is true, a service that has a finding but no lines is listed too.
export function rankServices({ byService }: Volumes, report: Report | undefined, withSilent: boolean): Service[] {
  const { findings: main = [], newErrors = [] } = report ?? {};
  const all = [...main, ...main.flatMap((f) => f.symptoms), ...newErrors];
  const names = new Set([...byService.keys(), ...(withSilent ? all.flatMap(servicesOf) : [])]);
  const services = [...names].map((name) => {
    const levels = byService.get(name) ?? {};
    const linesOf = (...some: string[]) => sum(some.flatMap((level) => levels[level] ?? []));
    const findings = all.filter((f) => servicesOf(f).includes(name));
    return { name, levels, lines: linesOf(...Object.keys(levels)), errors: linesOf("fatal", "error"), warnings: linesOf("warn"), findings };
  });
  const rank = ({ findings }: Service) => Math.min(all.length, ...findings.filter(isTrouble).map((f) => all.indexOf(f)));
  return services.sort((a, b) => rank(a) - rank(b) || b.errors - a.errors || b.warnings - a.warnings || b.lines - a.lines);
}
