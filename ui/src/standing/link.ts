// Converts between an alert and the search for its lines. A notification's link is such a search, followed by
// parameters that identify the alert (see src/features/standing/node/alert_sender.cc).

import { text } from "../node/json.ts";
import type { DocumentVersion, Standing } from "../node/standing.ts";
import { asTerm, fieldIs, inverted, quoted, where, type Condition } from "../search/condition.ts";
import { toUrlParams } from "../search/params.ts";
import { searchOf } from "../search/question.ts";
import type { Search } from "../search/search.ts";
import type { Params } from "../search/terms.ts";
import { ruleOf } from "./rule.ts";

type RuleDocument = DocumentVersion["document"];

export interface LinkedAlert {
  name: string; // The name of the rule.
  value: string; // The value of the rule's `by` field or the entry of its list. It is empty if the rule has neither.
  kind?: string; // This is "test" for a test, and "unjudged" or "excess" for a problem of the rule itself.
  since?: number; // The time at which the alert began, in ms.
}

export function readAlertParams(params: Params): LinkedAlert {
  const p = toUrlParams(params);
  const since = Number(p.get("alert_since"));
  const isTime = since > 0 && since < Date.UTC(10_000, 0);
  return { name: p.get("alert") ?? "", value: p.get("alert_value") ?? "", kind: p.get("alert_kind") ?? undefined, since: isTime ? since : undefined };
}

export function alertParams({ name, value, since }: LinkedAlert): Params {
  return Object.entries({ alert: name, alert_value: value, alert_since: since ? String(since) : "" }).filter(([, written]) => written);
}

// Limits a search to a time range in ms. Without an end, the range extends to the current time.
export function inRange(search: Search, from: number, to?: number): Search {
  return { ...search, window: "absolute", from: new Date(Math.max(0, from)).toISOString(), to: to ? new Date(to).toISOString() : "" };
}

// Returns the search for all lines that the rule evaluates for this value, or for all values if it is empty.
export function countedLines(document: RuleDocument, value: string): Search {
  const question = text(document, "question").replace(/(^|&)pattern1=/g, "$1where=");
  const field = text(document, "by");
  if (!text(document, "list") || !value) return narrowed(searchOf(question), valueConditions(field, value));
  // The alert of a list is named "ENTRY" or "ENTRY, VALUE".
  const comma = field ? value.lastIndexOf(", ") : -1;
  const [entry, fieldValue] = comma < 0 ? [value, ""] : [value.slice(0, comma), value.slice(comma + 2)];
  return narrowed(searchOf(`${question}&search=${encodeURIComponent(quoted(entry))}`), valueConditions(field, fieldValue));
}

// Returns the search for the lines that make the alert fire, such as the errors of an error rate or the requests that
// are slower than the limit of a percentile.
export function causingLines(document: RuleDocument, value: string): Search {
  const { name, argument, isCondition } = functionOf(document);
  const [above, below] = [text(document, "above"), text(document, "below")];
  const all = countedLines(document, value);
  if (isCondition) {
    const failing = above ? where(argument) : name === "percent" && inverted(where(argument));
    return failing ? narrowed(all, [failing]) : all;
  }
  if (!/^(avg|min|max|p[\d.]+)$/.test(name)) return all;
  const beyond = above ? `${argument}>${above}` : `${argument}<${below}`;
  if (!/\d$/.test(beyond)) return narrowed(all, [where(beyond)]);
  // A limit without a unit means seconds if the values are durations, but a condition needs the unit to match those.
  const either = [beyond, `${beyond}s`].map((condition) => asTerm(where(condition), false)).join(" OR ");
  return { ...all, typed: all.typed ? `(${all.typed}) (${either})` : either };
}

export function selectsSameLines(a: Search, b: Search): boolean {
  const key = (s: Search) => {
    const conditions = s.conditions.filter((c) => !c.off).map((c) => `${c.kind} ${c.text.replaceAll('"', "")}`);
    return JSON.stringify([s.typed, s.q, s.regex, s.invert, conditions.sort()]);
  };
  return key(a) === key(b);
}

// Finds the alerts that could have sent a link which does not name its alert, as earlier versions wrote them.
export function possibleSenders(link: Search, rules: readonly DocumentVersion[], statuses: readonly Standing[]): LinkedAlert[] {
  const spanMs = Date.parse(link.to) - Date.parse(link.from);
  return rules.flatMap(({ name, document }) => {
    const isForPatterns = text(document, "new") !== "";
    const { overMs } = ruleOf(document);
    // A link covers at least one window before and after the start of its alert.
    if (isForPatterns !== (link.view.tab === "patterns") || (!isForPatterns && spanMs < 2 * overMs)) return [];
    const calc = functionOf(document);
    const isCharted = /^(avg|p50|p95|p99|max|sum)$/.test(calc.name);
    if (isCharted !== (link.view.tab === "numbers") || (isCharted && (calc.name !== link.view.stat || calc.argument !== link.view.field))) return [];
    const linkedLines = calc.isCondition && text(document, "above") ? causingLines : countedLines;
    const known = statuses.find((s) => s.kind === "alert" && s.name === name)?.alerts.map((a) => a.by) ?? [];
    const value = [valueIn(link, text(document, "by")), ...known].find((v) => selectsSameLines(linkedLines(document, v), link));
    // A link without a value is far more likely to come from a rule that has none.
    if (value === undefined || (!value && (text(document, "by") || text(document, "list")))) return [];
    return [{ name, value }];
  });
}

function functionOf(document: RuleDocument): { name: string; argument: string; isCondition: boolean } {
  const [, name = "", argument = ""] = /^\s*([\w.]+)\s*\(\s*(.*?)\s*\)\s*$/s.exec(text(document, "calc")) ?? [];
  return { name, argument, isCondition: /^(percent|count)$/.test(name) && /[=~<>]/.test(argument.replace(/^"[^"]*"/, "")) };
}

function narrowed(search: Search, conditions: readonly Condition[]): Search {
  return { ...search, conditions: [...search.conditions, ...conditions] };
}

// If the rule groups by several fields, the value is a CSV row in which an empty cell means that the field is missing.
function valueConditions(fieldNames: string, value: string): Condition[] {
  if (!fieldNames || !value) return [];
  const fields = fieldNames.split(",");
  const cells = [...`${value},`.matchAll(/(?:"((?:[^"]|"")*)"|([^,]*)),/g)].map(([, inQuotes, plain]) => inQuotes?.replaceAll('""', '"') ?? (plain || undefined));
  const values = fields.length > 1 ? cells : [value];
  return fields.flatMap((name, i) => (values[i] === undefined ? where(`!"${name.trim()}"`) : fieldIs(name.trim(), values[i]) ?? []));
}

// Reverses valueConditions().
function valueIn({ conditions }: Search, fieldNames: string): string {
  const cells = fieldNames.split(",").map((name) => {
    const prefix = fieldIs(name.trim(), "")?.text ?? "";
    return [...conditions].reverse().find((c) => c.kind === "where" && c.text.startsWith(prefix))?.text.slice(prefix.length) ?? "";
  });
  return cells.length === 1 ? cells[0]! : cells.map((cell) => (/[",]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)).join(",");
}
