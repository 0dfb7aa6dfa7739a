// Explains why an aggregate result is missing or incomplete.

import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { Counted } from "../../node/counted.ts";
import { said } from "../../node/said.ts";
import { sayDropRules } from "../../state/notices.ts";
import type { Results } from "../../state/results.ts";
import { t } from "../../words/words.ts";
import { withCode } from "../controls.tsx";

// Returns "" if there is no problem, or if the search itself already reports the problem.
export function shortcoming(counted: Counted<unknown>): string {
  if (counted.coverage?.state !== "partial") return failure(counted);
  return failure(counted) || t("Partial result: some data could not be read, so lines may be missing.");
}

function failure({ state, value, why }: Counted<unknown>): string {
  if (why) return said(why);
  if (state !== "broken") return "";
  return value ? t("The response was cut off.") : t("Cannot connect to the node. Check that it is running.");
}

// Shows a tab's error. If the tab's result is incomplete, a notice appears above the results, as it does for lines.
export function Failure({ of, counted }: { of: Results; counted: Counted<unknown> }): JSX.Element | null {
  const { coverage } = counted;
  useEffect(() => {
    if (coverage?.explain) of.explain(of.search.view.tab, coverage.explain);
    if (coverage && (coverage.state !== "full" || coverage.unreachable)) of.coverage(coverage);
    else if (coverage) sayDropRules(coverage);
  }, [coverage]);
  const why = failure(counted);
  return why ? <p class="shortcoming" role="alert">{withCode(why)}</p> : null;
}
