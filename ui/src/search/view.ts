// The view determines whether results are shown as lines, services, patterns or numbers, and which earlier period they
// are compared with. These settings are part of the UI's URL.

import { t } from "../words/words.ts";

export const tabs = ["lines", "services", "patterns", "numbers", "differences"] as const;
export const baselines = ["", "similar", "rest", "time", "earlier"] as const;
export const comparisons = ["", "1h", "1d", "7d"] as const;
export const rankings = ["weight", "rare", "growth", "frequent"] as const;
export const statistics = ["avg", "p50", "p95", "p99", "max", "sum"] as const; // These apply to numeric fields.
export const conditionStatistics = ["percent", "matching"] as const; // These apply to the lines that meet a condition.
export const allStatistics = ["count", "rate", ...conditionStatistics, "distinct", ...statistics] as const;

export type Tab = (typeof tabs)[number];
export type Comparison = (typeof comparisons)[number];
export type Ranking = (typeof rankings)[number];
export type Statistic = (typeof allStatistics)[number];

export interface View {
  tab: Tab;
  against: (typeof baselines)[number]; // The baseline to compare the lines with. If empty, the UI chooses one.
  compare: Comparison; // The earlier period that is drawn behind the histogram, or empty for none.
  sort: string; // The field to sort the lines by (see sort.ts), or empty for time order.
  rank: Ranking; // The sort order of patterns.
  since: string; // Shows only patterns that are new since this duration, time or "version=VALUE". Empty shows all.
  stat: Statistic;
  field: string; // The numeric field to show. If empty, the UI chooses one.
  condition: string; // The condition of "percent" and "matching".
  by: string; // The field to group the numbers by, or empty.
}

export const errorCondition = "level>=error";

export const plainView: View = {
  tab: "lines", against: "", compare: "", sort: "", rank: "weight", since: "", stat: "p95", field: "", condition: errorCondition, by: "",
};

const names = Object.keys(plainView) as (keyof View)[];
const allowed: Partial<Record<keyof View, readonly string[]>> = {
  tab: tabs,
  against: baselines,
  compare: comparisons,
  rank: rankings,
  stat: allStatistics,
};

// Default values are omitted so that the URLs of plain searches do not change.
export function writeView(p: URLSearchParams, view: View): void {
  for (const name of names) if (view[name] !== plainView[name]) p.set(name, view[name]);
}

// An invalid value is treated as missing, and viewError() reports it.
export function readView(p: URLSearchParams): View {
  const valueOf = (name: keyof View) => (isValid(p, name) ? p.get(name) : null) ?? plainView[name];
  return Object.fromEntries(names.map((name) => [name, valueOf(name)])) as unknown as View;
}

export function invalidValueError(name: string, value: string, validValues: readonly string[]): string {
  const values = { name, value, known: validValues.filter(Boolean).join(", ") };
  return t("This link has an invalid {name}={value}. Use one of {known}.", values);
}

export function viewError(p: URLSearchParams): string {
  const name = names.find((n) => !isValid(p, n));
  return name ? invalidValueError(name, p.get(name)!, allowed[name]!) : "";
}

function isValid(p: URLSearchParams, name: keyof View): boolean {
  return !p.has(name) || (allowed[name]?.includes(p.get(name)!) ?? true);
}
