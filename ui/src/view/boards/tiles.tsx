// Renders the contents of a dashboard's tiles. Each tile loads and refreshes its own data.

import type { ComponentChildren, JSX } from "preact";
import type { Pattern } from "../../node/patterns.ts";
import type { Tile } from "../../node/saved.ts";
import { capitalized, said } from "../../node/said.ts";
import { moment } from "../../search/clock.ts";
import { fromAddress, type Search } from "../../search/search.ts";
import { sortOf } from "../../search/sort.ts";
import type { Counter } from "../../state/counted.ts";
import { countNumbers, curvesMax } from "../../state/numbers.ts";
import { countPatterns } from "../../state/patterns.ts";
import { countBars, firstLines, useRefreshed } from "../../state/tiles.ts";
import { lineCount, number, t } from "../../words/words.ts";
import { Earlier } from "../bars/compare.tsx";
import { levelColour, levelName } from "../bars/levels.ts";
import { Plot } from "../bars/plot.tsx";
import { levelsOf, linesOf, whole } from "../bars/stretch.ts";
import { withCode } from "../controls.tsx";
import { Curves } from "../numbers/curves.tsx";
import { noNumbers } from "../numbers/statistics.ts";
import { GroupName, resultText } from "../numbers/table.tsx";
import { summaryOf } from "../patterns/summary.ts";
import { FewLines } from "../list/few_lines.tsx";
import { PatternTable } from "../patterns/table.tsx";
import { shortcoming } from "../tabs/shortcoming.tsx";
import { BarLinks, lineLink, patternLink } from "./links.tsx";

const patternsMax = 8;

type Inside = (props: { search: Search }) => JSX.Element;

// If a refresh fails, the previous result remains visible together with the time at which it was loaded.
function refreshing<T>(counter: Counter<T>, draw: (value: T, search: Search) => ComponentChildren): Inside {
  return ({ search }) => {
    const known = useRefreshed(search, counter);
    const problem = shortcoming({ ...known, value: known.asOf ? undefined : known.value });
    return (
      <>
        {problem && <p class="shortcoming" role="status">{problem} {known.asOf && `(${t("as of {time}", { time: moment(known.asOf) })})`}</p>}
        {known.warning && <p class="shortcoming">{capitalized({ text: known.warning })}</p>}
        {known.coverage?.dropRules?.map((rule) => <small class="quiet">{withCode(said(rule))}</small>)}
        {known.value !== undefined ? draw(known.value, search) : !problem && <p>{t("counting …")}</p>}
      </>
    );
  };
}

const BarsTile = refreshing(countBars, ({ bars, shadow }, search) => (
  <>
    <p class="figures">
      <strong>{lineCount(linesOf(bars, whole(bars)))}</strong>
      {levelsOf(bars, whole(bars)).map(([level, lines]) => (
        <span key={level}><i class="swatch" style={{ background: levelColour(level) }} />{levelName(level)} <b>{number(lines)}</b></span>
      ))}
    </p>
    <div class="chart"><Plot histogram={bars} shadow={shadow.value} /><BarLinks histogram={bars} search={search} /></div>
    {search.view.compare && <Earlier compare={search.view.compare} h={bars} shadow={shadow} />}
  </>
));

const NumbersTile = refreshing(countNumbers, (numbers, search) => {
  const { view } = search;
  if (numbers.groups.length === 0) return <p>{noNumbers(view)}</p>;
  return (
    <>
      <p class="figures">
        {numbers.groups.slice(0, curvesMax).map((g, place) => {
          const result = resultText(numbers, view.stat, g.results[view.stat]);
          return g.group === "all" ? <strong>{result}</strong> : <span><GroupName of={g} place={place} /> <b>{result}</b></span>;
        })}
      </p>
      <div class="chart"><Curves numbers={numbers} />{numbers.spans && <BarLinks histogram={numbers.spans} search={search} />}</div>
    </>
  );
});

const ListTile = refreshing(firstLines, (lines, search) => {
  const sort = sortOf(search);
  if (lines.length === 0 && sort) return <p>{t("No matching line has the field {name}.", { name: sort.name })}</p>;
  if (lines.length === 0) return <p>{t("No lines match in this time range.")}</p>;
  return <FewLines lines={lines} link={(line, content) => lineLink(search, line, content)} />;
});

const PatternsTile = refreshing(countPatterns, (patterns, search) => {
  const shown = patterns.shown.slice(0, patternsMax);
  const link = (pattern: Pattern, content: ComponentChildren) => patternLink(search, pattern, patterns.since, content);
  return (
    <>
      <p>{summaryOf(patterns, shown.length)}</p>
      {shown.length > 0 && <div class="rows" tabindex={0}><PatternTable patterns={shown} showsGrowth={search.view.rank === "growth"} link={link} /></div>}
    </>
  );
});

const insides = new Map(Object.entries({ bars: BarsTile, numbers: NumbersTile, list: ListTile, patterns: PatternsTile }));

export function TileInside({ kind, query }: Tile): JSX.Element {
  const { search, error } = fromAddress(query);
  const Shown = insides.get(kind);
  if (Shown && !error) return <Shown search={search} />;
  return <p class="shortcoming">{error || t("This version of oklog cannot show this panel.")}</p>;
}
