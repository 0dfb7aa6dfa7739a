// Shows a shortened name. The omitted parts stay in the document, so that copying and screen readers get the whole name.

import type { JSX, RefObject } from "preact";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { cut, LineText } from "./line_view.tsx";
import { shortener, type Shortener } from "./short_names.ts";

const measuredCells = 20;

export function Name({ text, shorten }: { text: string; shorten: Shortener }): JSX.Element {
  const bounds = [0, ...shorten(text).map((at) => cut(text, at))];
  const parts = bounds.map((from, i) => <LineText text={text} from={from} to={bounds[i + 1]} />);
  return <>{parts.map((part, i) => (i % 2 ? <span class="omitted">{part}</span> : part))}</>;
}

// Shortens `names` to fit the narrowest of the cells in `box` that match `selector`. The cells must have a monospaced
// font, and their width must not depend on their content.
export function useShortener(box: RefObject<HTMLElement | null>, selector: string, names: readonly string[]): Shortener {
  const [width, setWidth] = useState(Infinity);
  const measure = () => {
    const cells = [...(box.current?.querySelectorAll(selector) ?? [])].slice(0, measuredCells);
    if (!cells[0]?.clientWidth) return;
    const probe = cells[0].appendChild(document.createElement("span"));
    probe.className = "omitted"; // This class is one character wide.
    const char = probe.getBoundingClientRect().width;
    probe.remove();
    setWidth(Math.floor((Math.min(...cells.map((cell) => cell.clientWidth)) - 1) / char));
  };
  useLayoutEffect(measure);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure);
    observer.observe(box.current!);
    return () => observer.disconnect();
  }, []);
  return useMemo(() => shortener(names, width), [names.join("\n"), width]);
}
