// This button compares the lines that have the highest values of a field with the other lines.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { useLoaded } from "../../state/loaded.ts";
import { showNotice } from "../../state/notices.ts";
import { findOutliers } from "../../state/outliers.ts";
import { go, results } from "../../state/page.ts";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { shortcoming } from "../tabs/shortcoming.tsx";

export function OutliersButton({ field }: { field: string }): JSX.Element {
  const of = results.value;
  const [askedOf, ask] = useState<typeof of>();
  const find = async (stale: AbortSignal) => {
    if (askedOf !== of) return;
    const found = await findOutliers({ ...of.search, view: { ...of.search.view, tab: "differences" } }, field, of.covered()!, stale);
    if (stale.aborted) return;
    ask(undefined);
    if (found.value) go(found.value);
    else showNotice({ about: "hint", level: "note", text: shortcoming(found) || t("No line has a number in {field}.", { field }) });
  };
  useLoaded(find, [askedOf === of]);
  return <Button onClick={() => ask(of)}>{askedOf === of ? t("counting …") : t("What sets them apart?")}</Button>;
}
