// Formats findings as text.

import type { Counted } from "../../node/counted.ts";
import type { Fact, Finding, Report } from "../../node/findings.ts";
import { moment } from "../../search/clock.ts";
import { measured } from "../../words/quantities.ts";
import { joined, lineCount, number, t, text } from "../../words/words.ts";
import "../../words/cards_zh.ts";
import { shortcoming } from "../tabs/shortcoming.tsx";

const titles: Record<string, string> = {
  "new error": text("a new error"),
  "new warn": text("a new warning"),
  "new info": text("a new kind of line"),
  "more error": text("more errors"),
  "more warn": text("more warnings"),
  "more info": text("more lines"),
  "silent error": text("fell silent"),
  "slower warn": text("slower"),
  "place error": text("errors are concentrated"),
  "failed error": text("the unit failed"),
};

const smallGapChars = 10;

const minuteOf = (ms: number) => moment(ms).slice(0, -3).slice(-11); // This omits the year.
const between = (from: number, to: number) => `${minuteOf(from)} – ${minuteOf(to)}`;

export function severityOf({ kind, level }: Finding): "error" | "warn" | "info" {
  if (kind === "slower") return "warn";
  if (["silent", "place"].includes(kind) || ["error", "fatal"].includes(level)) return "error";
  return level === "warn" ? level : "info";
}

// In English, this uses the node's title, so that a card has the same title as in `oklog changes`.
export function headlineOf(f: Finding): string {
  const known = f.kind === "silent" && f.lines > 0 ? text("far fewer lines") : titles[`${f.kind} ${severityOf(f)}`];
  const translated = known && (t(known) !== known || !f.title) && joined(t(known), f.value);
  return translated || f.title;
}

export const titleOf = (f: Finding): string => `${f.service || t("all services")}: ${headlineOf(f)}`;

// Splits an example into its message, its exception and its root cause, any of which may be the last part.
export const partsOf = ({ summary }: Fact): string[] => summary.split(" ← ");

// Shortens the last part of an example to about `max` characters. It drops the exception's type first and then the
// middle of the text, because the cause is often at the end.
export function causeOf(f: Fact, max: number): string {
  const cause = partsOf(f).at(-1)!;
  const chars = [...(cause.length > max ? cause.replace(/^[\w.$]+(Exception|Error): /, "") : cause)];
  if (chars.length <= max) return chars.join("");
  // The cuts move to the gaps between words, unless a word is very long. If only a word or two must go, they are cut from
  // the start, because a small gap is easy to overlook and may have held a "not".
  const start = chars.slice(0, chars.length - max > smallGapChars ? max / 3 : 0).join("").replace(/ \S{0,15}$/u, " ");
  return `${start}…${chars.slice([...start].length - max).join("").replace(/^\S{0,15} |^./su, "")}`;
}

// For a slowdown, returns a simultaneous slowdown for another field value, such as the path of a slow customer's
// requests. The node may list it under a different finding. A card has space for only one related fact, so this
// returns undefined if no earlier card shows the event that preceded the slowdown.
export function slowElsewhere(f: Finding, all: readonly Finding[]): Finding | undefined {
  const eventOf = ({ justBefore: [e] }: Finding) => e && eventText(e);
  if (!f.slower || (eventOf(f) && all.find((other) => eventOf(other) === eventOf(f)) === f)) return undefined;
  const overlaps = (s: Finding) => !(s.until < f.since || f.until < s.since);
  return [f, ...all].flatMap((other) => other.symptoms).find((s) => s.slower && s.value && s.value !== f.value && overlaps(s));
}

export function figuresOf({ slower: s, lines, usualLines }: Finding): string {
  const now = s ? `${s.field} p${s.percentile} ${measured(s.now, s.unit)}` : lineCount(lines);
  const usual = s ? measured(s.usual, s.unit) : usualLines > 0 && usualLines < 1 ? "< 1" : number(Math.round(usualLines));
  return t("{now}, usually {usual}", { now, usual });
}

// Returns the finding's baseline if it differs from the report's, and "" otherwise.
function ownBaseline({ baseline }: Finding, report: Report): string {
  const own = baseline ? between(baseline.from, baseline.to) : "";
  return own === between(report.usualFrom, report.usualTo) ? "" : own;
}

export function comparisonOf(f: Finding, report: Report): string {
  const time = ownBaseline(f, report);
  return time ? t("{figures} (baseline {time})", { figures: figuresOf(f), time }) : figuresOf(f);
}

function baselineText(report: Report): string {
  const time = between(report.usualFrom, report.usualTo);
  if (report.lacksUsualLines) return t("The baseline has no matching lines to compare with");
  const differs = [...report.findings, ...report.newErrors].some((f) => ownBaseline(f, report));
  return differs ? t("Compared with {time} unless noted", { time }) : t("Compared with {time}", { time });
}

export const timeOf = ({ since, until }: Finding): string => (until ? between(since, until) : t("since {time}", { time: minuteOf(since) }));

export const eventText = ({ since, service, value, summary, similarLines }: Fact): string =>
  joined(`${service} ${value}`.trim(), minuteOf(since), !value && joined(summary, t("similar lines: {n}", { n: similarLines })));

// An incomplete result must not be reported as "Nothing stands out". If `brief` is true, one word replaces the caveats.
export function verdictOf(answer: Counted<Report>, brief = false): string {
  if (answer.status === 404) return t("This node runs an older version that cannot detect changes.");
  const [report, problem] = [answer.value, shortcoming(answer)];
  if (!report) return problem;
  if (report.history === "too_little") return problem || t("There is too little history to compare with.");
  const caveats = joined(report.coarse && t("Rare patterns and values were left out"), report.sampled && t("Durations and percentages are estimates"));
  return joined(
    problem || (report.findings.length + report.newErrors.length === 0 && !report.lacksUsualLines && t("Nothing stands out")),
    baselineText(report),
    caveats && brief ? t("approximate") : caveats,
  );
}
