// Handles the search parameters that appear in requests and links.

import type { Params } from "./terms.ts";

// A node translates typed text into these parameters. `pattern1` holds a condition on `_pattern`.
const names = ["q", "and", "not", "where", "pattern1", "regex", "i", "invert", "search", "case"];

export const isOn = (p: URLSearchParams, name: string): boolean => p.has(name) && !/^(false|0|no)$/i.test(p.get(name)!);

export const escapeRegex = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

export function toUrlParams(params: Params): URLSearchParams {
  return new URLSearchParams(params.map((pair) => [...pair]));
}

const isTime = ([name]: [string, string]) => ["window", "from", "to"].includes(name);

// Returns the time parameters of a link's query string, such as "window=1d", or "" if there are none.
export const timeIn = (link: string): string => toUrlParams([...new URLSearchParams(link)].filter(isTime)).toString();

// Replaces the time parameters in `link` with `time`. If `time` is empty, the link is returned unchanged.
export function withTime(link: string, time: string): string {
  return time ? `?${toUrlParams([...new URLSearchParams(link)].filter((pair) => !isTime(pair))).toString()}&${time}` : link;
}

// Returns true if these parameters keep their meaning when combined with another search's `q`, `regex` and `i`.
export const areIndependent = (params: Params): boolean => params.every(([name]) => /^(where|search|case)$/.test(name));

// Combines several `q` parameters into one regular expression, because nodes OR them but a UI link allows only one.
export function joinAlternatives(p: URLSearchParams): void {
  const words = p.getAll("q");
  if (words.length <= 1) return;
  const plain = !isOn(p, "regex");
  for (const name of plain ? ["and", "not"] : []) {
    const all = p.getAll(name);
    p.delete(name);
    for (const word of all) p.append(name, escapeRegex(word));
  }
  const written = (word: string) => (plain ? escapeRegex(word) : word.includes("(?") ? `(?:${word})` : word);
  p.set("q", words.map(written).join("|"));
  p.set("regex", "true");
}

// Splits a link's parameters. Those before `typed` were generated from the typed text, and `rest` holds all others.
export function splitAtTyped(p: URLSearchParams): { params: Params; rest: URLSearchParams } {
  const all = [...p];
  const end = all.findIndex(([name]) => name === "typed");
  const params = all.filter(([name], i) => i < end && names.includes(name));
  return { params, rest: toUrlParams(all.filter((pair) => !params.includes(pair))) };
}

// Removes the parameter that names the findings on screen (see state/report_link.ts) from a link's query string.
export const withoutReport = (link: string): string => link.replace(/&changes=[^&]*|(?<=^\?)changes=[^&]*&?/, "");
