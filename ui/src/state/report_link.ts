// Keeps the findings on screen in the URL. The `changes` parameter holds the search that the findings are about, and not
// the findings themselves, so whoever opens a link gets a new report that is based on their own permissions.

import { withoutReport } from "../search/params.ts";
import { withFixedTimes } from "../search/range.ts";
import { fromAddress, toAddress, type Search } from "../search/search.ts";
import { plainView } from "../search/view.ts";
import { isOverview, keepExamining, reported, shownReport } from "./examined.ts";
import { currentAddress, replaceAddress } from "./navigation.ts";
import { results } from "./page.ts";
import { Results } from "./results.ts";

// A relative time range stays relative only if the link's own search has the same range.
function parameterFor(origin: Results, linked: Search): string {
  const { search } = origin;
  const isSameRange = search.window === linked.window && search.from === linked.from && search.to === linked.to;
  const timed = isSameRange ? search : withFixedTimes(search, origin.covered());
  return toAddress({ ...timed, line: "", alert: undefined, columns: [], view: { ...plainView, compare: search.view.compare } }).slice(1);
}

// Returns the text to append to the URL of `linked` so that it shows the findings that are on screen.
export function reportSuffix(linked: Search): string {
  const origin = shownReport.value;
  const isAutomatic = origin?.search === linked && isOverview(origin);
  return origin && !isAutomatic ? `&changes=${encodeURIComponent(parameterFor(origin, linked))}` : "";
}

// The URL is left alone until the search has begun, because it may still belong to the previous search.
export function writeReportToAddress(): void {
  const { search, range } = results.value;
  if (!range.value) return;
  const address = (withoutReport(currentAddress()) + reportSuffix(search)).replace(/^&/, "?");
  if (address !== currentAddress()) replaceAddress(address);
}

// When the user goes back or forward, the report on screen is reused if the URL names it.
export function readReportFromAddress(): void {
  const parameter = new URLSearchParams(currentAddress()).get("changes");
  if (!parameter) return;
  const { search } = fromAddress(currentAddress());
  const known = [shownReport.value, reported.value].find((origin) => origin?.phase.value === "done" && parameterFor(origin, search) === parameter);
  keepExamining(known ?? withoutLines(fromAddress(parameter).search), search);
}

// A report needs only the search, so its lines are never loaded.
function withoutLines(search: Search): Results {
  const origin = new Results(search);
  origin.phase.value = "done";
  return origin;
}
