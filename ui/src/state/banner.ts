// Merges search notices, cluster problems and firing alerts into one banner, and remembers which of them the user has
// dismissed. The banner shows only its most important message until the user expands it.

import { computed, effect, signal } from "@preact/signals";
import type { Notice as Problem } from "../node/said.ts";
import { boardName } from "./board.ts";
import { cluster } from "./cluster.ts";
import { currentAddress } from "./navigation.ts";
import { notices, type Notice } from "./notices.ts";
import { results } from "./page.ts";
import type { Results } from "./results.ts";
import { firing, standing } from "./standing.ts";

export interface Message {
  about: string; // The subject of a notice, or "cluster" or "firing".
  level: string;
  rank: number; // The message with the lowest rank is shown.
  causes: readonly unknown[]; // The message stays hidden while all of its causes are dismissed.
}

const dismissed = signal<readonly unknown[]>([]);
const expandedFor = signal<Results | undefined>(undefined);
const isNew = (cause: unknown) => !dismissed.value.includes(cause);

// Counts, sizes, durations and times are left out, because they change while the problem stays the same.
const causeOf = ({ text, node = "" }: Problem) => `${cluster.value!.level} ${node} ${text.replace(/(?<!\S)[\d.,]+(%|[smhd]\b| \w+|-\S+Z)/g, "")}`;
const problems = computed(() => cluster.value?.attention.map(causeOf) ?? []);

// The cluster's first problem that has not been dismissed, or its first problem if all have been dismissed.
export const firstProblem = computed(() => cluster.value?.attention[Math.max(0, problems.value.findIndex(isNew))]);

// A problem that has ended is forgotten, so that the banner shows it again if it returns.
let earlier: readonly unknown[] = [];
effect(() => {
  const ended = earlier.filter((cause) => !problems.value.includes(cause as string));
  earlier = problems.value;
  dismissed.value = dismissed.peek().filter((cause) => !ended.includes(cause));
});

// Returns true if this drop rule has been removed and was in effect for less than 1% of the time range. Such a rule
// needs no banner, unless it may explain why nothing was found.
function isNegligible(durationMs = Infinity): boolean {
  const { range, phase, lines } = results.value;
  const isEmpty = phase.value === "done" && lines.all.length === 0;
  return !isEmpty && !!range.value && durationMs * 100 < range.value.to - range.value.from;
}

// Notices about the user's last action rank above lasting problems, and they appear again whenever they recur.
function messageOf(n: Notice): Message {
  const { about, level, causes = [n] } = n;
  const rank = n.partial ? 0 : level === "error" ? 1 : !n.causes ? 2 : about === "coverage" ? 3 : level === "warning" ? 6 : 7;
  return { about, level, rank, causes: about === "drop" ? n.causes!.filter((rule) => !isNegligible(n.durations?.[rule])) : causes };
}

// Earlier versions did not name the alert in a notification's link. Such a link ends with two times whose colons are
// not encoded, whereas the web UI encodes them.
const earlierLink = /&from=[\dT.-]+:[\d:.]+Z&to=[\dT:.-]+Z(&changes=.*)?$/;

// True if the address may come from a notification. The card of that alert then replaces the message about all firing
// alerts, because the user could mistake another alert for the one that they were notified of.
export const showsAlertCard = computed(() => {
  const { alert } = results.value.search;
  return !boardName.value && (!!alert || (earlierLink.test(currentAddress()) && !!standing.value?.all.length));
});

const messages = computed(() => {
  const all = boardName.value ? [] : notices.value.map(messageOf); // A dashboard shows no search.
  const alerts = firing.value.map(({ rule, fired }) => `${rule.name} ${fired.by} ${fired.since}`);
  const level = cluster.value?.level;
  if (problems.value.length > 0) all.push({ about: "cluster", level: level!, rank: level === "error" ? 4 : 5.5, causes: problems.value });
  if (alerts.length > 0 && !showsAlertCard.value) all.push({ about: "firing", level: "warning", rank: 5, causes: alerts });
  return all.sort((a, b) => a.rank - b.rank);
});

// The messages that have not been dismissed. A partial result cannot be dismissed.
export const pending = computed(() => messages.value.filter((m) => m.rank === 0 || m.causes.some(isNew)));
export const hasDismissed = computed(() => messages.value.length > pending.value.length);
// The next search collapses the banner again, so that the lines get their space back.
export const expanded = computed(() => expandedFor.value === results.value);
export const shownMessages = computed(() => (expanded.value ? messages.value : pending.value.slice(0, 1)));

export function toggleBanner(): void {
  expandedFor.value = expanded.value ? undefined : results.value;
}

export function dismissBanner(): void {
  dismissed.value = [...dismissed.value, ...messages.value.flatMap((m) => m.causes).filter(isNew)];
  expandedFor.value = undefined;
}
