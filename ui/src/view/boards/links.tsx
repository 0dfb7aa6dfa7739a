// Leads from a line, bar or pattern on a dashboard to the search that shows it.

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { Histogram } from "../../node/histogram.ts";
import type { Pattern, Since } from "../../node/patterns.ts";
import type { LogRecord } from "../../node/record.ts";
import { onlyPattern } from "../../search/pattern_condition.ts";
import { rangeAt, withFixedTimes, type Range } from "../../search/range.ts";
import type { Search } from "../../search/search.ts";
import { go } from "../../state/page.ts";
import { rememberPattern } from "../../state/pattern_names.ts";
import { lineCount, t } from "../../words/words.ts";
import { Pointer } from "../bars/pointer.tsx";
import { ends, linesOf, timeOf, timeText, type Stretch } from "../bars/stretch.ts";
import { SearchLink } from "../saved/link.tsx";

const asLines = (search: Search): Search => ({ ...search, view: { ...search.view, tab: "lines" } });

function between(search: Search, { from, to }: Range): Search {
  return { ...search, window: "absolute", from: new Date(from).toISOString(), to: new Date(to).toISOString() };
}

// A relative range has moved on since the tile was loaded, so it may have to be extended back to `time`.
function including(search: Search, time: number): Search {
  const range = rangeAt(search, Date.now());
  return time < range.from ? { ...withFixedTimes(search, range), from: new Date(time).toISOString() } : search;
}

export function lineLink(search: Search, line: LogRecord, content: ComponentChildren): JSX.Element {
  return <SearchLink search={{ ...including(asLines(search), line.time), line: line.ulid }}>{content}</SearchLink>;
}

// New patterns are counted from `since`, which may be before the tile's time range.
export function patternLink(search: Search, pattern: Pattern, since: Since | undefined, content: ComponentChildren): JSX.Element {
  const only = { ...asLines(search), conditions: onlyPattern(search.conditions, pattern.id) };
  return (
    <SearchLink search={since ? including(only, pattern.first) : only} beforeOpening={() => rememberPattern(pattern.id, pattern.text)}>
      {content}
    </SearchLink>
  );
}

// Overlays a chart, and opens the lines of the bars that the user selects.
export function BarLinks({ histogram, search }: { histogram: Histogram; search: Search }): JSX.Element {
  const [pointed, point] = useState<Stretch>();
  const open = (selected: Stretch) => {
    const limits = search.window === "absolute" ? rangeAt(search, Date.now()) : undefined;
    go(between(asLines(search), timeOf(histogram, nearestWithLines(histogram, selected), limits)));
  };
  const spoken = (bars: Stretch) => `${timeText(histogram, bars)}: ${lineCount(linesOf(histogram, bars))}`;
  const shown = pointed && ends(pointed)[1] < histogram.counts.length ? pointed : undefined;
  return <Pointer h={histogram} pointed={shown} point={point} name={t("Lines over time")} spoken={spoken} open={open} />;
}

// Bars are much narrower than a finger, so a tap on a gap selects the nearest bar.
function nearestWithLines(histogram: Histogram, selected: Stretch): Stretch {
  if (linesOf(histogram, selected) > 0) return selected;
  const distance = (index: number) => Math.abs(index - selected.at);
  const [nearest] = histogram.counts.flatMap((lines, index) => (lines > 0 ? [index] : [])).sort((a, b) => distance(a) - distance(b));
  return nearest === undefined ? selected : { begun: nearest, at: nearest };
}
