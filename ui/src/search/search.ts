// A search as one value, and the page's URL for it. The URL holds times in UTC, so that a link means the same
// in every time zone.

import { t } from "../words/words.ts";
import { conditionsOf, type Condition } from "./condition.ts";
import { areIndependent, isOn, joinAlternatives, splitAtTyped, toUrlParams } from "./params.ts";
import { textOf, type Params, type ParsedSearch } from "./terms.ts";
import { typedEnd, typedTime } from "./typed_time.ts";
import { invalidValueError, plainView, readView, viewError, writeView, type View } from "./view.ts";

export const windows = ["5m", "15m", "1h", "3h", "6h", "12h", "1d", "3d", "7d"] as const;
export type Window = (typeof windows)[number];

// Selects the sources from which a line's surrounding lines are loaded.
const scopes = ["source", "host", "everything"] as const;
export type Scope = (typeof scopes)[number];

export interface Search {
  typed: string; // the text in the search box, which only the node can parse
  exactCase: boolean; // of the typed words
  translation?: { typed: string; exactCase: boolean; params: Params }; // the node's, of that text in that case
  q: string; // exactly these characters, as in a link
  regex: boolean; // q and the words among the conditions
  anyCase: boolean | "words"; // true: also the values of conditions
  invert: boolean; // the lines that do not match
  newest: boolean; // first, so that time runs upwards
  conditions: readonly Condition[];
  window: Window | "absolute";
  // Used if window is "absolute", in a node's syntax: RFC 3339, a duration ago, or a ULID.
  from: string; // empty: an hour ago
  to: string; // empty: now
  columns: readonly string[]; // fields that are shown as columns
  line: string; // the ULID of a marked line around which the page opens, or empty
  around?: Scope; // Set if the marked line is shown with its surrounding lines.
  live: boolean;
  view: View;
  alert?: Params; // Identifies the alert whose card is shown above the lines (see standing/link.ts).
}

export const emptySearch: Search = {
  typed: "", exactCase: false,
  q: "", regex: false, anyCase: false, invert: false, conditions: [],
  window: "1h", from: "", to: "", live: false,
  newest: false, columns: [], line: "",
  view: plainView,
};

export function asksForAll(s: Search): boolean {
  return s.typed.trim() === "" && s.q === "" && s.conditions.every((c) => c.off);
}

// The search with the node's translation of its typed text.
export function translated(s: Search, parsed: ParsedSearch): Search {
  const { typed, exactCase } = s;
  const params = canSend(parsed.params, s) ? parsed.params : asSearch(textOf(parsed.terms), exactCase);
  return { ...s, translation: { typed, exactCase, params } };
}

// One `regex` and one `i` apply to all words of a request, so only one part of a search can have words there.
function canSend(params: Params, s: Search): boolean {
  const hasWords = s.q !== "" || s.conditions.some((c) => !c.off && (c.kind === "and" || c.kind === "not"));
  return areIndependent(params) || !(hasWords || s.regex || s.anyCase || s.invert);
}

function asSearch(text: string, exactCase: boolean): Params {
  return exactCase ? [["search", text], ["case", "exact"]] : [["search", text]];
}

function typedParams(s: Search): Params {
  const { typed, exactCase, translation: known } = s;
  if (typed.trim() === "") return [];
  const isUsable = known?.typed === typed && known.exactCase === exactCase && canSend(known.params, s);
  return isUsable ? known.params : asSearch(typed, exactCase);
}

// Adds what to look for to the parameters of a request, which have the search's q already.
export function setPattern(p: URLSearchParams, s: Search): void {
  const typed = typedParams(s);
  if (typed.some(([name]) => name === "q")) p.delete("q"); // an empty one beside it would match every line
  for (const [name, value] of typed) p.append(name, value);
  setUntyped(p, s);
}

function setUntyped(p: URLSearchParams, s: Search): void {
  if (s.regex) p.set("regex", "true");
  if (s.anyCase) p.set("i", s.anyCase === "words" ? "fold" : "true");
  if (s.invert) p.set("invert", "true");
  for (const c of s.conditions) if (!c.off) p.append(c.kind, c.text);
}

// The page's query string. Always holds q or typed, so that an address with a search differs from one
// without. Older versions ignore typed, and read its translation.
export function toAddress(s: Search): string {
  const p = toUrlParams(typedParams(s));
  joinAlternatives(p);
  if (s.typed.trim() !== "") p.append("typed", s.typed);
  if (s.q !== "" || !p.has("typed")) p.append("q", s.q);
  if (s.exactCase && !p.has("case")) p.append("case", "exact");
  setUntyped(p, s);
  for (const c of s.conditions) if (c.off) p.append("off", `${c.kind} ${c.text}`);
  if (s.newest) p.set("order", "desc");
  for (const name of s.columns) p.append("column", name);
  if (s.line) p.set("line", s.line);
  if (s.line && s.around) p.set("around", s.around);
  if (s.live) p.set("live", "true");
  writeView(p, s.view);
  if (s.window === "absolute") {
    p.set("from", s.from);
    // See endOf().
    if (s.to) p.set("to", s.to.replace(/\.000Z$/, ".0Z"));
  } else {
    p.set("window", s.window);
  }
  for (const [name, value] of s.alert ?? []) p.set(name, value);
  return "?" + p.toString();
}

export type FromAddress = { search: Search; asked: boolean; error: string };

// An unencoded + arrives as a space: "2026-12-21T01:04:34 01:00".
function withSign(time: string): string {
  return time.replace(/(:\d\d(?:[.,]\d+)?) (\d\d:?\d\d)$/, "$1+$2");
}

// Links of older versions wrote ".000Z" to mean the whole second.
function endOf(text: string, from: string, now: number): string {
  return text && typedEnd(withSign(text).replace(/\.000Z$/, "Z"), from, now);
}

// What a link has for the search box, and its other parameters.
function typedOf(link: URLSearchParams): [Pick<Search, "typed" | "exactCase" | "translation">, URLSearchParams] {
  const { params, rest } = splitAtTyped(link);
  const exactCase = link.get("case") === "exact";
  const texts = [...rest.getAll("typed"), ...rest.getAll("search")];
  const typed = texts.length > 1 ? texts.map((text) => `(${text})`).join(" ") : (texts[0] ?? "");
  const isTranslated = params.length > 0 && texts.length === 1;
  return [{ typed, exactCase, ...(isTranslated && { translation: { typed, exactCase, params } }) }, rest];
}

// `asked` is false for a URL without a search. A part that cannot be read gives an error, here or from the
// node, and never silently a different search.
export function fromAddress(queryString: string, now = Date.now()): FromAddress {
  const [typed, p] = typedOf(new URLSearchParams(queryString));
  const s: Search = { ...emptySearch, ...typed };
  let error = "";
  s.q = p.get("q") ?? "";
  const yes = (name: string) => isOn(p, name);
  s.regex = yes("regex");
  s.anyCase = p.get("i") === "fold" ? "words" : yes("i");
  s.invert = yes("invert");
  s.newest = p.get("order") === "desc";
  s.conditions = conditionsOf(p);
  s.columns = p.getAll("column");
  s.line = p.get("line") ?? "";
  const around = p.get("around");
  if (scopes.includes(around as Scope)) s.around = around as Scope;
  else if (around !== null) error = invalidValueError("around", around, scopes);
  s.live = yes("live");
  if (p.get("alert")) s.alert = [...p].filter(([name]) => name.startsWith("alert"));
  s.view = readView(p);
  error ||= viewError(p);
  const window = p.get("window");
  if (p.has("from") || p.has("to")) {
    s.window = "absolute";
    s.from = typedTime(withSign(p.get("from") ?? ""), false, now);
    s.to = endOf(p.get("to") ?? "", s.from, now);
    // A new alert's link ends in the future, which a chart would show as if the problem had stopped.
    if (s.to === "now" || (s.alert && Date.parse(s.to) > now)) s.to = "";
  } else if (window !== null) {
    const known = windows.join(", ");
    if ((windows as readonly string[]).includes(window)) s.window = window as Window;
    else error = t("This link has an invalid window={window}. Use one of {windows}.", { window, windows: known });
  }
  return {
    search: s,
    asked: ["typed", "search", "q", "topic", "where", "and", "not", "line", "live", "window", "from", "to"].some((k) => p.has(k)),
    error,
  };
}
