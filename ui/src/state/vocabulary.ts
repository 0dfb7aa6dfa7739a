// Loads the names and values that the search box suggests, using common labels and the fields of recent lines.

import { signal, type ReadonlySignal } from "@preact/signals";
import { getJson } from "../node/ask.ts";
import { list, text } from "../node/json.ts";
import { ask, disksOnly } from "../search/ask.ts";
import type { Vocabulary } from "../search/completion.ts";
import { emptySearch, type Search } from "../search/search.ts";

const labels = ["host", "topic", "source"];
const levels = ["error", "warn", "info", "debug", "fatal", "trace"];
const valuesMax = 1000; // The maximum number of values per name.
const freshMs = 60_000;

const known = signal<Vocabulary>(new Map([["level", levels]]));
export const vocabulary: ReadonlySignal<Vocabulary> = known;

let loaded = { times: "", at: 0 };

// Loads the suggestions for a search's time range. Suggestions that fail to load are omitted.
export async function loadVocabulary({ window, from, to }: Search): Promise<void> {
  const times = [window, from, to].join(" ");
  if (loaded.times === times && Date.now() - loaded.at < freshMs) return;
  const mine = (loaded = { times, at: Date.now() });
  const all: Search = { ...emptySearch, window, from, to };
  const load = async (url: string) => (await getJson(url)).json;
  const [sample, ...ofLabels] = await Promise.all([
    load(ask("fields", all, { internal: "1", ...disksOnly })),
    ...labels.map((label) => load(ask("labels", all, { label, ...disksOnly }))),
  ]);
  if (loaded !== mine) return;
  const found = new Map([["level", levels]]);
  for (const j of [...ofLabels, ...list(sample, "fields")]) {
    const values = list(j, "values").map((v) => text(v, "value"));
    const name = text(j, "name");
    if (name && values.length > 0) found.set(name, [...new Set([...(found.get(name) ?? []), ...values])].slice(0, valuesMax));
  }
  known.value = found;
}
