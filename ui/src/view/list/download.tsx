// Downloads all matching lines. There is no size limit, because the node streams the file and nothing is buffered.
// A sorted search is downloaded in its order, up to the number of lines that a node can sort.

import type { JSX } from "preact";
import { ask } from "../../search/ask.ts";
import { withFixedTimes } from "../../search/range.ts";
import { sortedLinesMax, sortOf } from "../../search/sort.ts";
import { beginFrom } from "../../state/place.ts";
import type { Results } from "../../state/results.ts";
import { compact } from "../../state/settings.ts";
import { standing } from "../../state/standing.ts";
import { number, t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { Menu } from "../dialogs/menu.tsx";

const csvFields = ["time", "topic", "host"];
const icon = <svg viewBox="0 0 16 16" aria-hidden="true"><path d="M8 2v8M4.5 7 8 10.5 11.5 7M2 14h12" /></svg>;

export function Download({ results }: { results: Results }): JSX.Element | null {
  // Hide the menu if the search failed, because a node that is too old for the search would return every line.
  if (results.phase.value === "failed" && !results.range.value) return null;
  const sort = sortOf(results.search);
  const sorting = sort && { sort: results.search.view.sort, limit: String(sortedLinesMax) };
  const title = sort ? t("Download up to {n} lines sorted by {name}", { n: number(sortedLinesMax), name: sort.name }) : t("Download all matching lines");
  const link = (format: string, ending: string, text: string, more = {}) => (
    <a
      href={ask(sort ? "sorted" : "query", withFixedTimes(results.search, results.range.value), { format, summary: "false", ...sorting, ...more })}
      download={`oklog.${ending}`}
    >
      {text}
    </a>
  );
  const fields = [...new Set([...csvFields, ...results.search.columns, "line"])].join(",");
  return (
    <Menu name={title} button={compact.value ? icon : `${t("Download")} ▾`}>
      {sort && <h2>{title}</h2>}
      {link("raw", "log", t("Text: the original lines"))}
      {link("json", "jsonl", t("JSON lines: with time, topic and labels"))}
      {link("csv", "csv", t("CSV: for a spreadsheet"), { fields })}
      {standing.value && (
        <Button class="choice" onClick={() => beginFrom("transfer", results.search, results.range.value)}>
          {t("Send to an output")} …
        </Button>
      )}
    </Menu>
  );
}
