// Conditions narrow a search. Each is a chip in the bar, and a parameter of the request.

import { escapeRegex } from "./params.ts";

export interface Condition {
  // where: a field or label (host=web1); and, not: another word; search: a typed term that was switched off;
  // extract: a regular expression whose groups become fields
  kind: "where" | "and" | "not" | "search" | "extract";
  text: string;
  off?: boolean; // stays in the bar and the URL, but is not sent
}

export function where(text: string): Condition {
  return { kind: "where", text };
}

export function topicIs(topic: string): Condition {
  return where(`topic=${topic}`);
}

function topicAmong(topics: readonly string[]): Condition {
  return topics.length === 1 ? topicIs(topics[0]!) : where(`topic~^(${topics.map(escapeRegex).join("|")})$`);
}

// The condition that a field or label has this value, or with `not` that it does not. Undefined if the name
// cannot be written. `hidden`: a label has the same name and would take precedence.
export function fieldIs(
  name: string,
  value: string,
  { not = false, hidden = false } = {},
): Condition | undefined {
  if (name.includes('"')) return undefined;
  const full = hidden ? `text.${name}` : name;
  const written = /^[A-Za-z_][\w.-]*$/.test(full) ? full : `"${full}"`;
  return where(`${written}${not ? "!=" : "="}${value}`);
}

// A label's name as written in a condition. Some names are reserved and need a prefix.
export function labelName(name: string): string {
  return /^(topic$|label\.|text\.)/.test(name) ? `label.${name}` : name;
}

export function same(a: Condition, b: Condition): boolean {
  return a.kind === b.kind && a.text === b.text;
}

// Adds a condition. If it is already there but switched off, it is switched on.
export function withCondition(all: readonly Condition[], one: Condition): Condition[] {
  return all.some((c) => same(c, one))
    ? all.map((c) => (same(c, one) ? one : c))
    : [...all, one];
}

// In the order of the URL. Nodes accept `topic=` too; several of these are alternatives.
export function conditionsOf(p: URLSearchParams): Condition[] {
  const out: Condition[] = [];
  const topics = p.getAll("topic").filter((topic) => topic !== "");
  for (const [name, value] of p) {
    if (name === "where" || name === "and" || name === "not" || name === "extract") out.push({ kind: name, text: value });
    else if (name === "topic" && topics.length > 0) out.push(topicAmong(topics.splice(0)));
    else if (name === "off") {
      const m = /^(where|and|not|search|extract) (.*)$/s.exec(value);
      if (m) out.push({ kind: m[1] as Condition["kind"], text: m[2]!, off: true });
    }
  }
  return out;
}

const opposite: Record<string, string> = {
  "=": "!=",
  "!=": "=",
  "~": "!~",
  "!~": "~",
  "<": ">=",
  ">=": "<",
  ">": "<=",
  "<=": ">",
  "<<": "!<<",
  "!<<": "<<",
};
const parts = /^\s*(!?)\s*("[^"]*"|[^\s"=!~<>]+)\s*(!?<<|!=|!~|<=|>=|[=~<>])?(.*)$/s;

// The opposite condition: host!=web1 for host=web1. Undefined if it cannot be parsed.
export function inverted(c: Condition): Condition | undefined {
  if (c.kind === "search" || c.kind === "extract") return undefined;
  if (c.kind !== "where") return { ...c, kind: c.kind === "and" ? "not" : "and" };
  const [, not, name, operator, value] = parts.exec(c.text) ?? [];
  if (name === undefined || (not && operator)) return undefined;
  if (!operator) return value === "" ? { ...c, text: not ? name : `!${name}` } : undefined;
  return { ...c, text: name + opposite[operator]! + value! };
}

export const quoted = (value: string): string => `"${value.replace(/\\+(?="|$)/g, "$&$&").replaceAll('"', '\\"')}"`;

// A condition as it would be typed into the search box. `regex`: words are regular expressions.
export function asTerm({ kind, text }: Condition, regex: boolean): string {
  if (kind !== "where") return (kind === "not" ? "-" : "") + (regex ? `/(?:${text.replace(/\\?\//g, "\\x2f")})/` : quoted(text));
  const [, not, name, operator = "", value = ""] = parts.exec(text) ?? [];
  const test = operator ? operator.replace("!", "") + (/^[\w.-]+$/.test(value) ? value : quoted(value.trimStart())) : "=*";
  return `${not || operator.startsWith("!") ? "-" : ""}${name}${test}`;
}
