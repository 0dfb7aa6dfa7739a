// Renders the header above the lines, which shows the line count, time range, search state and view options.

import type { JSX } from "preact";
import { missingAccess } from "../../node/ask.ts";
import { busy, stop } from "../../state/page.ts";
import { histogram } from "../../state/histogram.ts";
import { beginFrom } from "../../state/place.ts";
import { reportSuffix } from "../../state/report_link.ts";
import type { Phase, Results } from "../../state/results.ts";
import { rangeAt, withFixedTimes } from "../../search/range.ts";
import { toAddress } from "../../search/search.ts";
import { shownTime } from "../../search/typed_time.ts";
import { writtenUntil } from "../../state/sources.ts";
import { standing } from "../../state/standing.ts";
import { Button } from "../controls.tsx";
import { CopyButton } from "../line/copy.tsx";
import { PinButton, Tabs } from "../tabs/tabs.tsx";
import { Download } from "./download.tsx";
import { ViewMenu } from "./view_menu.tsx";
import { lineCount, number, t, text } from "../../words/words.ts";

const states: Record<Phase, string> = {
  searching: text("searching …"),
  connecting: text("connecting …"),
  live: text("live"),
  done: "",
  stopped: text("stopped"),
  failed: text("failed"),
};

export function ListHead({ results }: { results: Results }): JSX.Element {
  const phase = results.phase.value;
  return (
    <div id="head">
      <Tabs />
      <span id="state" data-state={phase}>
        {!missingAccess.value && states[phase] && t(states[phase])}
      </span>
      {/* Screen readers should not announce the count while it changes ten times per second. */}
      <span id="count" role="status" aria-live={busy.value ? "off" : "polite"}>
        {count(results)}
      </span>
      {busy.value && <Button id="stop" title={t("Stop (Esc)")} onClick={stop}>{t("Stop")}</Button>}
      {phase === "live" && (
        <Button id="pause" onClick={() => (results.following.value ? results.pause() : results.resume())}>
          {results.following.value ? t("Pause") : t("Continue")}
        </Button>
      )}
      <span id="period">{period(results)}</span>
      <span id="written" title={t("All lines written before this time have arrived")}>
        {writtenUntil.value}
      </span>
      <div class="choices">
        <ViewMenu />
        <Download results={results} />
        <CopyButton key={results} name={t("Copy link to this search")} text={() => permanentLink(results)}>{t("Copy link")}</CopyButton>
        <PinButton />
        {standing.value && (
          <Button
            title={t("Get notified when too many or too few lines match")}
            onClick={() => beginFrom("alert", results.search, results.range.value)}
          >
            {t("Alert me")}
          </Button>
        )}
      </div>
    </div>
  );
}

// Returns a link with an absolute time range, so that it still shows the same lines later.
function permanentLink(results: Results): string {
  const covered = results.covered();
  const linked = withFixedTimes(results.search, covered?.to ? covered : rangeAt(results.search, Date.now())); // The node may not have reported a range.
  return new URL(toAddress(linked) + reportSuffix(linked), location.href).href;
}

function count(results: Results): string {
  void results.version.value;
  if (results.matches !== undefined) return results.matches === 0 ? t("no matches") : lineCount(results.matches);
  const here = results.lines.all.length;
  const { older, newer } = results.ends;
  const phase = results.phase.value;
  if (older.value === "end" && newer.value === "end")
    return here === 0 && phase === "done" ? t("no matches") : lineCount(here);
  if (phase === "stopped" || phase === "failed") return t("{lines} so far", { lines: lineCount(here) });
  const total = histogram.value?.total;
  // A live view recounts the lines in its time range every few seconds. The list may contain more lines than that
  // total, because it includes newer lines and lines that have since left the range.
  if (total !== undefined && (total >= here || (results.search.live && total > 0))) return lineCount(total);
  return here === 0 ? "" : t("{n}+ lines", { n: number(here) });
}

function period({ search, range }: Results): string {
  const { from, to } = range.value ?? { from: NaN, to: NaN };
  if (search.live || search.window !== "absolute" || Number.isNaN(from + to)) return "";
  const [first, last] = [new Date(from).toISOString(), new Date(to).toISOString()];
  return `${shownTime(first, false)} – ${shownTime(last, true)}`;
}
