import type { View } from "../../search/view.ts";
import { t } from "../../words/words.ts";
import { numbersTitle } from "../numbers/statistics.ts";

// Returns the default name of a tile that has no title.
export function tileName(kind: string, view: View): string {
  if (kind === "numbers") return numbersTitle(view);
  if (kind === "patterns") return view.since ? t("New patterns") : t("Patterns");
  if (kind === "list" && view.sort) return t("Lines sorted by {name}", { name: view.sort });
  return kind === "bars" ? t("Lines over time") : kind === "list" ? t("Newest lines") : kind;
}
