// Draws a marker above the histogram at the time when each version first appeared.

import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { Histogram } from "../../node/histogram.ts";
import { isVersion } from "../../node/record.ts";
import { moment } from "../../search/clock.ts";
import { asksForAll } from "../../search/search.ts";
import { useCounted, type Counter } from "../../state/counted.ts";
import { fields, summarise, summarised } from "../../state/fields.ts";
import { precedingServices } from "../../state/findings.ts";
import { results } from "../../state/page.ts";
import { newVersions, type Version } from "../../state/versions.ts";
import { LineText } from "../../text/line_view.tsx";
import { t } from "../../words/words.ts";

const nameChars = 60;

// A newer label covers an older one. In the right half of the chart, labels are placed to the left of their markers.
export function Versions({ h }: { h: Histogram }): JSX.Element {
  const of = results.value;
  useEffect(() => void summarise(of), [of]);
  const known = fields.value.map((f) => f.name).filter(isVersion);
  const counter: Counter<Version[]> = async (s, range, stale) => ({ state: "done", value: await newVersions(s, known, range, stale) });
  const mark = ({ name, time }: Version) => {
    const at = (100 * (time - h.from)) / (h.width * h.counts.length);
    return (
      <li class={at > 50 ? "late" : ""} style={{ left: `${at}%` }}>
        <span title={t("{name} first appeared at {time}", { name, time: moment(time) })}><LineText text={name.slice(0, nameChars)} /></span>
      </li>
    );
  };
  const preceding = asksForAll(of.search) ? "" : precedingServices().join(); // A link's findings arrive after its histogram.
  return <ul class="version-marks">{useCounted(of, summarised.value === of ? counter : undefined, [known.join(), preceding]).value?.map(mark)}</ul>;
}
