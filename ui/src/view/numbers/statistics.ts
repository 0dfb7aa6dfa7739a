import { needsCondition, needsField, needsNumbers } from "../../search/statistic.ts";
import { errorCondition, type Statistic, type View } from "../../search/view.ts";
import { t } from "../../words/words.ts";

export function statisticName(stat: Statistic): string {
  const names: Partial<Record<Statistic, string>> = {
    count: t("count"), rate: t("rate"), distinct: t("distinct values"), avg: t("average"), max: t("max"), sum: t("sum"),
    percent: t("share"), matching: t("count if"),
  };
  return names[stat] ?? stat;
}

// Returns a chart title such as "p95 of took_ms by path" or "Lines by service".
export function numbersTitle({ stat, field, condition, by }: View): string {
  const lines = needsCondition(stat) ? conditionTitle(stat, condition) : stat === "rate" ? t("Lines per second") : t("Lines");
  const what = needsField(stat) ? t("{stat} of {field}", { stat: statisticName(stat), field }) : lines;
  return by ? t("{what} by {by}", { what, by }) : what;
}

function conditionTitle(stat: Statistic, condition: string): string {
  if (stat === "matching") return t("Lines with {condition}", { condition });
  return condition === errorCondition ? t("Error rate") : t("Share of lines with {condition}", { condition });
}

export function noNumbers({ stat, field }: View): string {
  return needsNumbers(stat) ? t("No line has a number in {field}.", { field }) : t("No lines match in this time range.");
}
