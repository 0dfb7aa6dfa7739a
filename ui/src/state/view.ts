// Tracks how the results are displayed.

import { computed } from "@preact/signals";
import { plainView, type View } from "../search/view.ts";
import { fields } from "./fields.ts";
import { hasMeasurement, numericFields } from "./numeric_fields.ts";
import { change, draft, results } from "./page.ts";

// The search's view. If the view does not name a field, the most relevant numeric field is filled in.
// If that field may be a mere ID or code, the lines are counted instead, until the user chooses a statistic.
export const shownView = computed<View>(() => {
  const { view } = results.value.search;
  if (view.field) return view;
  const [field = ""] = numericFields(fields.value);
  return { ...view, field, ...(field && view.stat === plainView.stat && !hasMeasurement(fields.value) && { stat: "count" }) };
});

export function changeView(part: Partial<View>): void {
  change({ view: { ...draft.value.view, ...part } });
}
