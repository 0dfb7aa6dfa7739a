// Manages notices about a search, such as an incomplete result, a rejected query or a lost connection. There is at
// most one notice per subject, so a new notice replaces the previous one.

import { computed, effect, signal, untracked } from "@preact/signals";
import { missingAccess } from "../node/ask.ts";
import type { Outcome, Refused } from "../node/answer.ts";
import { changeWarning } from "../node/documents.ts";
import type { Coverage } from "../node/record.ts";
import { capitalized, said } from "../node/said.ts";
import { ownWords } from "../node/search_refusals.ts";
import { dateAndTime } from "../search/clock.ts";
import { t } from "../words/words.ts";

export type Severity = "error" | "warning" | "note";

export interface Notice {
  about: string;
  level: Severity;
  text: string;
  details?: readonly string[];
  coded?: Coverage["coded"]; // The codes of the details that have one.
  action?: { text: string; act: () => void };
  partial?: boolean; // If true, lines may be missing from the result, so the user cannot dismiss the notice.
  causes?: readonly string[]; // Identifies a notice that many searches repeat, so that it stays dismissed.
  durations?: Record<string, number>; // How long each cause lasted (ms), if it has ended.
}

export const notices = signal<readonly Notice[]>([]);
// True if some nodes did not contribute to the displayed result.
export const lacksNodes = computed(() => notices.value.some((n) => n.about === "coverage"));

// The node's warning that the displayed search selects topics that the user may not read. It is usually empty.
export const forbiddenTopics = signal("");
// If the displayed search is that of an alert on missing lines, this text explains why it has no lines.
export const silenceNote = signal("");

export function showNotice(n: Notice): void {
  const all = notices.value;
  const known = all.some((o) => o.about === n.about);
  notices.value = known ? all.map((o) => (o.about === n.about ? n : o)) : [...all, n];
}

export function hideNotice(about: string): void {
  if (notices.value.some((n) => n.about === about))
    notices.value = notices.value.filter((n) => n.about !== about);
}

export function clearNotices(): void {
  notices.value = [];
  forbiddenTopics.value = "";
}

export function deletedBefore(since: number, { cutBySize }: Coverage): string {
  const time = dateAndTime(since);
  if (cutBySize) return t("Lines older than {time} were deleted early, because a store reached its size limit.", { time });
  return t("Lines older than {time} have expired and been deleted.", { time });
}

// The notice accumulates the drop rules that are reported by all requests of one search.
export function sayDropRules({ dropRules, dropDurations }: Coverage): void {
  if (!dropRules) return;
  const earlier = notices.value.find((n) => n.about === "drop");
  const details = [...new Set([...(earlier?.details ?? []), ...dropRules])];
  const durations = { ...earlier?.durations, ...dropDurations };
  const text = t("Drop rules may have dropped lines in this time range.");
  showNotice({ about: "drop", level: "note", text, details, causes: details, durations });
}

// `asked` is the start of the requested time range, in ms.
export function sayCoverage(c: Coverage, asked: number): void {
  if (c.since !== undefined && asked < c.since) {
    showNotice({ about: "since", level: "warning", text: deletedBefore(c.since, c), causes: [`since ${c.cutBySize}`] });
  }
  sayDropRules(c);
  const gone = c.givenUp ?? [];
  if (gone.length === 0) hideNotice("given-up");
  else {
    const text = c.recoverable ? t("Some lines in this time range may be missing:") : t("Some lines in this time range may be permanently lost:");
    showNotice({ about: "given-up", level: "warning", text, details: gone, coded: c.coded, causes: gone });
  }
  if (c.unreachable && c.state !== "partial") {
    const text = t("The result has all replicated lines, but an unreachable node may hold more.");
    return showNotice({ about: "coverage", level: "warning", text, details: c.unreachable, coded: c.coded, causes: [text, ...c.unreachable] });
  }
  if (c.state === "full") return hideNotice("coverage");
  const [level, text] = ofState(c.state);
  showNotice({ about: "coverage", level, text, details: c.missing, coded: c.coded, partial: level === "error", causes: [text, ...c.missing] });
}

function ofState(state: string): [Severity, string] {
  if (state === "partial") return ["error", t("Partial result: some data could not be read, so lines may be missing.")];
  if (state === "degraded")
    return ["warning", t("Some nodes did not respond. Other nodes have replicas of their data, so the result is complete.")];
  return ["warning", t("The node did not report whether this result is complete.")];
}

// A response may be delayed because browsers limit the number of connections to one host.
export function sayLate(): void {
  const text = t(
    "The node has not responded yet. If Live is on in several windows, close one, because browsers allow only six connections to a server.",
  );
  showNotice({ about: "late", level: "note", text });
}

export function sayBegun(): void {
  hideNotice("late");
  hideNotice("outcome");
}

// If the user must sign in, that already explains the missing response, so the other notices are cleared.
effect(() => {
  if (missingAccess.value) sayBegun();
});

effect(() => {
  const { sentence } = changeWarning.value;
  untracked(() => (sentence ? showNotice({ about: "change", level: "warning", text: said(sentence) }) : hideNotice("change")));
});

// This is an effect because the translations may arrive after the response.
effect(() => {
  const text = capitalized({ text: forbiddenTopics.value });
  untracked(() => (text ? showNotice({ about: "forbidden", level: "warning", text }) : hideNotice("forbidden")));
});

// Reports that a live stream was interrupted and is reconnecting.
export function sayInterrupted(): void {
  const text = t("Lost the connection to the node. Reconnecting …");
  showNotice({ about: "outcome", level: "warning", text });
}

export function sayLinesLeftOut(): void {
  const text = t("Live has left out lines that arrived more than ten minutes late. Click Live again to load any that match.");
  showNotice({ about: "left-out", level: "warning", text });
}

export function sayOutcome(o: Outcome): void {
  hideNotice("late");
  const text = wordsFor(o);
  if (text) showNotice({ about: "outcome", level: "error", text, partial: o.kind === "broken" });
  else if (o.kind === "stopped") hideNotice("outcome");
}

function wordsFor(o: Outcome): string {
  if (o.kind === "refused") return refusal(o);
  if (o.kind === "unreachable")
    return t("Cannot connect to the node. Check that it is running.");
  if (o.kind === "broken")
    return t("{reason} Lines may be missing, so search again.", { reason: t(o.reason) });
  return "";
}

function refusal({ status, reason, cause = { text: reason } }: Refused): string {
  if (reason) return ownWords(status, cause) ?? t("The search failed: {reason} (HTTP {status})", { reason: said(cause), status });
  if (status >= 502 && status <= 504)
    return t("The proxy cannot reach the node (HTTP {status}). Check that the node is running.", { status });
  if (status === 401 || status === 403)
    return t("The proxy denied access (HTTP {status}). Reload this page to sign in.", { status });
  return t("The search failed with HTTP status {status}.", { status });
}
