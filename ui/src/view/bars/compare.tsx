// Shows the menu options for comparing with an earlier period, and the comparison's figures below the histogram.

import type { JSX } from "preact";
import type { Counted } from "../../node/counted.ts";
import { sum, type Histogram } from "../../node/histogram.ts";
import { comparisons, type Comparison } from "../../search/view.ts";
import { deletedBefore } from "../../state/notices.ts";
import { results } from "../../state/page.ts";
import { countsBehind, type Shadow } from "../../state/shadow.ts";
import { changeView } from "../../state/view.ts";
import { growth } from "../../words/quantities.ts";
import { lineCount, t, text } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { shortcoming } from "../tabs/shortcoming.tsx";
import { ends, linesOf, whole, type Stretch } from "./stretch.ts";

const names: Record<Comparison, string> = {
  "": text("No comparison"),
  "1h": text("An hour earlier"),
  "1d": text("A day earlier"),
  "7d": text("A week earlier"),
};

export function Compare(): JSX.Element {
  const chosen = results.value.search.view.compare;
  return (
    <>
      <h2>{t("Compare with an earlier period")}</h2>
      {comparisons.filter((c) => c !== "" || chosen !== "").map((compare) => (
        <Button key={compare} class="choice" aria-pressed={compare === chosen} onClick={() => changeView({ compare })}>
          {t(names[compare])}
        </Button>
      ))}
    </>
  );
}

interface EarlierProps {
  compare: Comparison;
  h: Histogram | undefined;
  shadow: Counted<Shadow>;
  pointed?: Stretch;
}

export function Earlier({ compare, h, shadow, pointed }: EarlierProps): JSX.Element {
  const counts = h && countsBehind(h, shadow.value);
  const problem = shortcoming(shadow) || deleted(shadow);
  return (
    <p class="earlier">
      <i />
      {t(names[compare])}
      {": "}
      {counts ? <Figures h={h} counts={counts} of={pointed ?? whole(h)} fair={!problem} /> : shadow.state === "counting" && t("counting …")}
      {problem && <span class="shortcoming"> {problem}</span>}
    </p>
  );
}

// `fair` is true if both periods were counted completely, so that the percentage change is meaningful.
function Figures({ h, counts, of, fair }: { h: Histogram; counts: number[]; of: Stretch; fair: boolean }): JSX.Element {
  const [first, last] = ends(of);
  const [before, now] = [sum(counts.slice(first, last + 1)), linesOf(h, of)];
  return (
    <>
      <b>{lineCount(before)}</b>
      {h.total !== undefined && <> · {t("now")} <b>{lineCount(now)}</b></>}
      {h.total !== undefined && fair && before > 0 && ` (${growth(before, now)})`}
    </>
  );
}

function deleted({ value, coverage }: Counted<Shadow>): string {
  if (!value || coverage?.since === undefined || value.from - value.shift >= coverage.since) return "";
  return deletedBefore(coverage.since, coverage);
}
