// Renders the messages that appear before the first line, after the last line, and when there are no lines.

import type { JSX } from "preact";
import { wider } from "../../search/range.ts";
import { forbiddenTopics, silenceNote } from "../../state/notices.ts";
import { go } from "../../state/page.ts";
import type { Results, Side } from "../../state/results.ts";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { FurtherBack } from "../notices/further_back.tsx";

// Offers to search a longer time range while keeping the first line in its position on screen.
function Further({ results }: { results: Results }): JSX.Element {
  const more = wider(results.search, results.range.value);
  const at = results.lines.first?.ulid ?? "";
  return (
    <>
      <span>{t("This time range has no earlier lines.")}</span>
      {more && <Button onClick={() => go(more, { at, offset: 100 })}>{t("Search further back")}</Button>}
    </>
  );
}

interface EdgeProps {
  side: Side;
  at: "top" | "bottom";
  results: Results;
}

export function Edge({ side, at, results }: EdgeProps): JSX.Element {
  const end = results.ends[side].value;
  return (
    <div class={`edge ${at}`} role="row" hidden={end === "end" && side === "newer"}>
      <div role="gridcell">
        {end === "cut" && <Button onClick={() => results.more(side)}>{t("Load more")}</Button>}
        {end === "end" && side === "older" && <Further results={results} />}
        {(end === "open" || end === "loading") && t("loading …")}
      </div>
    </div>
  );
}

export function Empty({ results }: { results: Results }): JSX.Element | null {
  void results.version.value;
  if (results.phase.value !== "done" || results.lines.all.length > 0 || results.matches) return null;
  return (
    <div class="empty">
      <p>{forbiddenTopics.value ? t("No lines match in the topics that you may read.") : silenceNote.value || t("No lines match in this time range.")}</p>
      <FurtherBack results={results} />
    </div>
  );
}
