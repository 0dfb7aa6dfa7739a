// Extracts a line's fields from JSON, key=value pairs, access logs and syslog, as docs/fields.md specifies. If
// several formats define the same name, the first one wins.

import type { Field } from "./field.ts";
import { JsonReader } from "./json_reader.ts";

export function fieldsOf(text: string): Field[] {
  const json = jsonOf(text);
  const out = json?.fields ?? [];
  const others = [pairsOf(text.slice(0, json?.at)), groupsOf(text, access, "access"), groupsOf(text, syslog, "syslog")];
  for (const more of others) {
    const names = new Set(more.length > 0 ? out.map((f) => f.name) : []);
    for (const f of more) if (!names.has(f.name)) out.push(f);
  }
  return out;
}

// Adds `url_path`, which is the path of a request without its query.
function withUrlPath(fields: readonly Field[]): Field[] {
  const [path, other] = fields.filter((f) => f.name === "path");
  const has = (name: string) => fields.some((f) => f.name === name);
  if (!path || path.value === null || other || !has("method") || has("url_path")) return [...fields];
  return [...fields, { ...path, name: "url_path", value: path.value.replace(/\?.*/s, ""), keys: [] }];
}

// Adds `url_path` and the fields of an inner line that a shipper has wrapped in a field. The offsets of those fields
// refer to the inner line.
export function withWrapped(written: readonly Field[]): Field[] {
  const own = withUrlPath(written);
  const taken = (name: string) => own.some((f) => `${f.name}.`.startsWith(`${name}.`));
  const inner = (wrapper: Field) =>
    withUrlPath(fieldsOf(wrapper.value ?? "")).map((f) => (taken(f.name) ? { ...f, name: `${wrapper.name}.${f.name}` } : f));
  return [...own, ...own.filter(wrapsLine).flatMap(inner)];
}

export function wrapsLine({ name }: Field): boolean {
  return /^(@?message|log|msg|body)$/i.test(name);
}

// Returns the offset at which the line's JSON object would start.
export function jsonStart(text: string): number {
  return text.startsWith("{") ? 0 : text.indexOf(" {") + 1;
}

function jsonOf(text: string): { at: number; fields: Field[] } | undefined {
  const at = jsonStart(text);
  if (text[at] !== "{" || !text.trimEnd().endsWith("}")) return undefined;
  try {
    JSON.parse(text.slice(at));
    return { at, fields: new JsonReader(text, at).value("", [], 0) };
  } catch {
    return undefined;
  }
}

const pair = /(?<=^|[\s,;|([{])([A-Za-z_@][\w@.-]*)=(?:"((?:[^"\\]|\\.)*)"|'([^']*)'\B|((?:(?![,;|][A-Za-z_@][\w@.-]*=)\S)*))/g;
export const escapeSequence = /\\(?:u[\da-fA-F]{4}|.)/g;

// Decodes a backslash escape sequence.
export function unescaped(escape: string): string {
  return /^\\([bfnrt]|u.+)/.test(escape) ? (JSON.parse(`"${escape}"`) as string) : escape.slice(1);
}

function pairsOf(text: string): Field[] {
  const out = new Map<string, Field>(); // If a key is repeated, the last value wins.
  for (const found of text.matchAll(pair)) {
    const [, name = "", double, quoted = double, plain] = found;
    const written = quoted ?? plain!.replace(/[,;)\]}]+$/, "");
    const value = quoted?.replace(escapeSequence, unescaped) ?? written;
    const key = [found.index, found.index + name.length] as const;
    const from = key[1] + (quoted === undefined ? 1 : 2);
    out.delete(name);
    out.set(name, { name, value, format: "pair", keys: [key], written: [from, from + written.length] });
  }
  return [...out.values()];
}

export const access =
  /^(?<client>\S+) \S+ (?<user>\S+) \[([^\]]+)\] "(?<method>[A-Z]+) (?<path>\S+)(?: (?<protocol>\S+))?" (?<status>\d{3}) (?<bytes>\d+|-)(?: "(?<referer>[^"]*)" "(?<agent>[^"]*)")?/d;
const syslog =
  /^(?:<\d+>)?[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d (?<host>\S+) (?<app>[^\s:[]+)(?:\[(?<pid>\d+)\])?:/d;

function groupsOf(text: string, pattern: RegExp, format: Field["format"]): Field[] {
  const found = pattern.exec(text);
  return Object.entries(found?.groups ?? {})
    .filter(([, value]) => value !== undefined && value !== "-")
    .map(([name, value]) => ({ name, value, format, keys: [], written: found!.indices!.groups![name]! }));
}
