// Wraps TanStack's virtualizer for Preact, so that only the visible rows are rendered.

import { useLayoutEffect, useReducer, useState } from "preact/hooks";
import {
  elementScroll,
  observeElementOffset,
  observeElementRect,
  Virtualizer,
  type VirtualizerOptions,
} from "@tanstack/virtual-core";

type Virtual<Row extends Element> = Virtualizer<HTMLDivElement, Row, number>;
type Options<Row extends Element> = VirtualizerOptions<HTMLDivElement, Row, number>;
type Given<Row extends Element> = Omit<
  Options<Row>,
  "observeElementRect" | "observeElementOffset" | "scrollToFn" | "onChange"
>;

export function useVirtual<Row extends Element>(given: Given<Row>): Virtual<Row> {
  const [, redraw] = useReducer((n: number) => n + 1, 0);
  const all: Options<Row> = {
    ...given,
    observeElementRect,
    observeElementOffset,
    scrollToFn: elementScroll,
    // Preact renders in a microtask, which still precedes the paint. It must not render synchronously, because the
    // virtualizer also calls this function from a row's ref, while Preact is in the middle of a render.
    onChange: () => redraw(0),
  };
  const [virtual] = useState(() => new Virtualizer(all));
  virtual.setOptions(all);
  useLayoutEffect(() => virtual._didMount(), []);
  useLayoutEffect(() => virtual._willUpdate());
  return virtual;
}
