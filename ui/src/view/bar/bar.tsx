// The search bar holds the search box, chips and time range. It edits `draft` (state/page.ts); Enter runs the search.
// index.html contains the start of this markup, so that it is visible before the script has loaded.

import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { localTime } from "../../search/clock.ts";
import { emptySearch } from "../../search/search.ts";
import { withSort } from "../../search/sort.ts";
import { draft, go, results } from "../../state/page.ts";
import { showNotice } from "../../state/notices.ts";
import { t, text } from "../../words/words.ts";
import { Tools } from "../cluster/tools.tsx";
import { Button, Form } from "../controls.tsx";
import { SearchBox } from "./box.tsx";
import { Chips } from "./chips.tsx";
import { Searches } from "./searches.tsx";
import { CustomRange, Time, Zone } from "./time.tsx";
import "./bar.css";

const unfolded = signal(false); // On a phone, true if the time range and its buttons are expanded.

function submit(live: boolean): void {
  const s = { ...(live ? withSort(draft.value, "") : draft.value), live, line: "", ...(live && { to: "" }) }; // A live view always reaches the present.
  if (!live && s.window === "absolute" && s.from.trim() === "") {
    showNotice({ about: "form", level: "error", text: t("Enter a start time in “From”.") });
    unfolded.value = true;
    return;
  }
  unfolded.value = false;
  go(s);
}

export function Bar(): JSX.Element {
  const { phase, search } = results.value;
  return (
    <Form id="search" class={unfolded.value ? "" : "folded"} role="search" autocomplete="off" noValidate submit={() => submit(false)}>
      <Home />
      <SearchBox />
      <Searches />
      <Fold />
      <Time />
      <Zone />
      <button id="query" type="submit">{t("Search")}</button>
      <Button
        id="live"
        title={t("Show new lines as they arrive")}
        aria-pressed={search.live && phase.value === "live"}
        onClick={() => submit(true)}
      >
        {t("Live")}
      </Button>
      <Tools />
      <div class="below">
        <Chips />
        <CustomRange />
      </div>
    </Form>
  );
}

function Home(): JSX.Element {
  const clicked = (e: MouseEvent) => {
    if (e.ctrlKey || e.metaKey || e.shiftKey) return; // Let the browser open a new tab or window.
    e.preventDefault();
    unfolded.value = false;
    go(emptySearch);
  };
  return <h1><a href="./" title={t("Clear the search")} onClick={clicked}>oklog</a></h1>;
}

const shortUnits: Record<string, string> = { m: text("{n} min"), h: text("{n} h"), d: text("{n} d") };

// Describes the time range as "6 h", "14:00–14:20" or "12-20–12-23". The day is returned too, unless it is today.
function rangeLabel(): [range: string, day?: string] {
  const { window } = draft.value;
  if (window !== "absolute") return [t(shortUnits[window.at(-1)!]!, { n: parseInt(window) })];
  const { search, range } = results.value;
  const { from = NaN, to = NaN } = range.value ?? {};
  if (Number.isNaN(from + to)) return [t("Time")];
  const [first, last] = [localTime(from), localTime(to)];
  const isLong = to - from >= 86_400_000;
  const short = ({ date, time }: typeof first) => (isLong ? date.slice(5) : time.slice(0, 5));
  const isToday = first.date === localTime(Date.now()).date;
  return [`${short(first)}–${search.window === "absolute" && search.to ? short(last) : t("now")}`, isLong || isToday ? "" : first.date.slice(5)];
}

// This button appears only on phones. Its label shows the time range, because the time controls are collapsed.
function Fold(): JSX.Element {
  const [range, day] = rangeLabel();
  return (
    <Button id="fold" title={t("Time range and live view")} aria-expanded={unfolded.value} onClick={() => (unfolded.value = !unfolded.value)}>
      {range} {unfolded.value ? "▴" : "▾"}
      <span>{day} <Zone /></span>
    </Button>
  );
}
