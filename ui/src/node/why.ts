// Asks the node why a search finds nothing.

import { getJson } from "./ask.ts";
import { list, part, text } from "./json.ts";
import type { Notice } from "./said.ts";

export interface Why {
  reasons: Notice[]; // none if nothing seems wrong, or the node did not answer
  search: string; // to ask instead of the typed text and the conditions on fields; may be empty
  changed: string; // its new terms
  hasWords: boolean; // it also stands for the other words that must occur
}

export async function askWhy(url: string, stopped: AbortSignal): Promise<Why> {
  const { json } = await getJson(url, { stopped });
  return {
    reasons: list(json, "reasons") as Notice[],
    search: text(json, "search"),
    changed: text(json, "changed"),
    hasWords: part(json, "has_words") === true,
  };
}
