// Shows a shortened name. The omitted parts stay in the document, so that copying and screen readers get the whole name.

import type { JSX, RefObject } from "preact";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { cut, LineText } from "./line_view.tsx";
import { coresOf, shortener, type Shortener } from "./short_names.ts";

const measuredCells = 20;

// The first `skipped` characters are hidden, and `shorten` applies to the rest.
export function Name({ text, shorten, skipped = 0 }: { text: string; shorten: Shortener; skipped?: number }): JSX.Element {
  const bounds = [0, ...shorten(text.slice(skipped)).map((at) => cut(text, skipped + at)), text.length];
  const parts = ["shared", "", "omitted", "", "shared"].map((kind, i) => {
    const part = bounds[i]! < bounds[i + 1]! && <LineText text={text} from={bounds[i]} to={bounds[i + 1]} />;
    return kind && part ? <span class={kind}>{part}</span> : part;
  });
  return <>{parts}</>;
}

// Shortens `names` to fit the narrowest of the cells in `box` that match `selector`. The cells must have a monospaced
// font, and their width must not depend on their content. If a service is too long, all services lose their shared words.
export function useShortener(box: RefObject<HTMLElement | null>, selector: string, names: readonly string[], areServices: boolean): Shortener {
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
  const omitsShared = areServices && names.some((name) => name.length > width);
  return useMemo(() => shortener(names, width, omitsShared ? coresOf(names) : undefined), [names.join("\n"), width, omitsShared]);
}
