// The edge between the list and the panel can be dragged, or moved with the arrow keys. The browser remembers its position.

import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { stored } from "../../base/stored.ts";
import { t } from "../../words/words.ts";

const percent = { min: 20, max: 80 };
const steps: Readonly<Record<string, number>> = { ArrowLeft: 5, ArrowRight: -5, Home: -100, End: 100 };

// The panel's width as a percentage of the results' width, or 0 for the default width.
const chosenWidth = stored("oklog.panel", (text) => (Number(text) >= percent.min && Number(text) <= percent.max ? Number(text) : 0));

export function PanelEdge(): JSX.Element {
  const self = useRef<HTMLDivElement>(null);
  const [shownWidth, setShownWidth] = useState(0);
  const container = () => self.current!.closest<HTMLElement>(".lines")!;
  const widthFrom = (x: number) => {
    const { right, width } = container().getBoundingClientRect();
    return (100 * (right - x)) / width;
  };
  // The style sheet also limits the width, so it can differ from the chosen one.
  const measure = () => widthFrom(self.current!.parentElement!.getBoundingClientRect().left);
  const resize = (width: number) => (chosenWidth.value = Math.max(percent.min, Math.min(percent.max, width)));
  useLayoutEffect(() => {
    container().style.setProperty("--chosen-width", chosenWidth.value ? `${chosenWidth.value}%` : "");
    setShownWidth(Math.round(measure()));
  }, [chosenWidth.value]);
  const pressed = (e: KeyboardEvent) => {
    if (e.key === "Enter") chosenWidth.value = 0;
    else if (steps[e.key]) resize(measure() + steps[e.key]!);
    else return;
    e.preventDefault();
  };
  return (
    <div
      class="panel-edge"
      ref={self}
      role="separator"
      tabindex={0}
      title={t("Resize the details")}
      aria-orientation="vertical"
      aria-valuenow={shownWidth}
      onKeyDown={pressed}
      onDblClick={() => (chosenWidth.value = 0)}
      onPointerDown={(e) => e.currentTarget.setPointerCapture(e.pointerId)}
      onPointerMove={(e) => e.currentTarget.hasPointerCapture(e.pointerId) && resize(widthFrom(e.clientX))}
    />
  );
}
