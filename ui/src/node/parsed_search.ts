// Sends the text of the search box to the node for parsing.

import type { Mark, Offer, ParsedSearch, Term } from "../search/terms.ts";
import { getJson, type askOnce } from "./ask.ts";
import { asText, list, part, text } from "./json.ts";
import type { Notice } from "./said.ts";

// Returns undefined if the node rejected the request or did not respond.
export async function askParsed(
  typed: string,
  exactCase: boolean,
  stopped: AbortSignal,
  fetcher?: typeof askOnce,
): Promise<ParsedSearch | undefined> {
  const p = new URLSearchParams({ search: typed, ...(exactCase && { case: "exact" }) });
  const { json } = await getJson(`../store/search?${p.toString()}`, { stopped, fetcher });
  if (!Array.isArray(part(json, "terms")) || !Array.isArray(part(json, "params"))) return undefined;
  return {
    terms: list(json, "terms").map(readTerm),
    params: list(json, "params").map((pair) => [text(pair, "0"), text(pair, "1")]),
    marks: list(json, "marks").map((j) => readMark(j, exactCase)),
    warnings: list(json, "warnings") as Notice[],
  };
}

function readTerm(j: unknown): Term {
  const hasWildcard = text(j, "text").replace(/"(\\.|[^"\\])*"/g, "").includes("*");
  const isChoice = /^[=:]$/.test(text(j, "op")) && !part(j, "negated") && !hasWildcard;
  return {
    kind: text(j, "kind"),
    negated: part(j, "negated") === true,
    text: text(j, "text"),
    inverted: text(j, "inverted"),
    label: text(j, "label"),
    value: text(j, "value"),
    note: text(j, "note"),
    offers: list(j, "offers").map(readOffer),
    ...(isChoice && { oneOf: { name: text(j, "name"), values: list(j, "values").map(asText) } }),
  };
}

function readMark(j: unknown, exactCase: boolean): Mark {
  const regex = text(j, "regex") !== "";
  return { pattern: text(j, regex ? "regex" : "text"), regex, anyCase: !regex && !exactCase };
}

function readOffer(j: unknown): Offer {
  return { code: text(j, "code"), text: text(j, "text"), from: text(j, "from"), to: text(j, "to") };
}
