// Shows the time up to which the agents have delivered all lines, and which hosts still have undelivered lines.

import { signal } from "@preact/signals";
import type { Holder, Sources } from "../node/sources.ts";
import { moment } from "../search/clock.ts";
import { lineCount, number, t } from "../words/words.ts";
import { hideNotice, showNotice } from "./notices.ts";

// This text is shown next to the line count. It is empty if a host is lagging, because a notice is shown instead.
export const writtenUntil = signal("");

export function forgetSources(): void {
  writtenUntil.value = "";
  hideNotice("sources");
}

// Called for each response of a search. Responses that cover only older, fully delivered lines are ignored.
export function saySources(s: Sources | undefined): void {
  if (!s || s.hosts === 0 || (s.toTheEnd && s.holding.length === 0)) return;
  const text = claim(s);
  // A host counts as lagging only if there is evidence for it, not merely because its progress is unknown.
  const lags = s.late || s.holding.some((h) => !Number.isNaN(h.until) || (h.silent && h.lines > 0));
  if (!lags) {
    writtenUntil.value = text;
    return hideNotice("sources");
  }
  writtenUntil.value = "";
  const details = [...s.lateHosts.map((host) => ({ host, lines: 0, until: s.until, silent: false })), ...s.holding].map(holderText);
  if (s.more > 0) details.push(t("and {n} more", { n: number(s.more) }));
  const causes = ["sources", ...s.lateHosts, ...s.holding.map((h) => h.host)];
  showNotice({ about: "sources", level: "note", text: text || t("Some hosts have not sent all their lines yet:"), details, causes });
}

function claim(s: Sources): string {
  if (Number.isNaN(s.until) || s.complete === 0) return "";
  const values = { time: moment(s.until), n: number(s.complete), hosts: number(s.hosts) };
  if (s.toTheEnd) return t("Complete for {n} of {hosts} hosts", values);
  if (s.complete < s.hosts || s.late) return t("Complete up to {time} for {n} of {hosts} hosts", values);
  return t("complete up to {time}", values);
}

function holderText(h: Holder): string {
  const values = { host: h.host, time: Number.isNaN(h.until) ? "" : moment(h.until) };
  const silent = h.silent ? t(" (not responding)") : "";
  if (h.lines === 0) {
    const text = values.time ? t("{host}: complete only up to {time}", values) : t("{host}: unknown", values);
    return text + silent;
  }
  const lines = lineCount(h.lines);
  const text = values.time
    ? t("{host} has {lines} queued since {time}", { ...values, lines })
    : t("{host} has {lines} queued", { ...values, lines });
  return text + silent;
}
