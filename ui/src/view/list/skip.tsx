// Lets keyboard users go from the search box to the lines without passing the toolbar, banners, sidebar and cards.

import type { JSX } from "preact";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";

// If another tab or the welcome screen is shown instead of the lines, it receives the focus.
export function focusLines(): void {
  const first = (selector: string) => document.querySelector<HTMLElement>(selector);
  const goal = first('#list, .tab table [tabindex="0"]') ?? first(".tab button, #welcome button");
  goal?.focus();
  if (goal?.id === "list") goal.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowDown", bubbles: true })); // Select a line.
}

// This button follows the search box in the tab order, and is visible only while it has the focus.
export function SkipToLines(): JSX.Element {
  return <Button id="skip" onClick={focusLines}>{t("Skip to the lines")}</Button>;
}
