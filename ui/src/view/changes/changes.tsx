// Reserves space for the "What changed?" report from the first paint, so that its findings never shift the lines.

import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { folded, shownReport } from "../../state/examined.ts";
import { results } from "../../state/page.ts";
import { t } from "../../words/words.ts";
import { later } from "../dialogs/later.tsx";
import "./changes.css";

const Cards = later(async () => (await import("./cards.tsx")).Cards);

export function Changes(): JSX.Element | null {
  // Each new search collapses the cards before its lines appear. The first search does not change the URL.
  const now = { of: results.value, address: location.search };
  const last = useRef(now);
  if (last.current.of !== now.of && last.current.address !== now.address) folded.value = true;
  last.current = now;
  if (!shownReport.value) return null;
  return <section id="changes" class={folded.value ? "folded" : ""} aria-label={t("What changed?")}><Cards /></section>;
}
