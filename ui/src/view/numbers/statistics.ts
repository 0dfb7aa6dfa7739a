import type { Statistic, View } from "../../search/view.ts";
import { t } from "../../words/words.ts";

export function statisticName(stat: Statistic): string {
  const names: Partial<Record<Statistic, string>> = { avg: t("average"), max: t("max"), sum: t("sum") };
  return names[stat] ?? stat;
}

// "p95 of took_ms by path"
export function numbersTitle({ stat, field, by }: View): string {
  const values = { stat: statisticName(stat), field, by };
  return by ? t("{stat} of {field} by {by}", values) : t("{stat} of {field}", values);
}
