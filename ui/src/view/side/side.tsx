// The sidebar: topics, hosts, levels and fields with their most frequent values, each with buttons to filter
// by it or exclude it. In a narrow window it is a dialog.

import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { Field } from "../../node/fields.ts";
import { countFields, fields, sampledFields, sampledLines, summarise } from "../../state/fields.ts";
import { useLoaded } from "../../state/loaded.ts";
import { results } from "../../state/page.ts";
import { choose, narrow, settings } from "../../state/settings.ts";
import { number, t } from "../../words/words.ts";
import { buttonsIn, leftRight, moveFocus, setTabStop, upDown } from "../arrows.ts";
import { Dialog } from "../dialogs/dialog.tsx";
import { Group, openFields } from "./group.tsx";
import "./side.css";

const laidOver = signal(false);

export function sideShown(): boolean {
  return narrow.value ? laidOver.value : settings.value.side;
}

export function showSide(yes: boolean): void {
  if (narrow.value) laidOver.value = yes;
  else choose({ side: yes });
}

export function Side(): JSX.Element | null {
  if (!sideShown()) return null;
  if (!narrow.value) return <FieldList />;
  return (
    <Dialog title={t("Fields")} onclose={() => showSide(false)}>
      <FieldList />
    </Dialog>
  );
}

function FieldList(): JSX.Element {
  const self = useRef<HTMLElement>(null);
  const of = results.value;
  useEffect(() => {
    if (laidOver.value && of.phase.value === "searching") showSide(false); // the user picked a value
    void summarise(of);
  }, [of]);
  const open = openFields.value;
  useLoaded((stale) => countFields(of, open, stale), [of, open, settings.value.bars]);
  useLayoutEffect(() => setTabStop(self.current!));
  const all = inOrder(fields.value.filter(isWorthListing));
  const n = number(sampledLines.value);
  return (
    <aside
      id="side"
      ref={self}
      aria-label={t("Fields")}
      onKeyDown={(e) => moveFocus(e, { ...upDown, ...leftRight }, buttonsIn(e.currentTarget))}
      onFocusIn={(e) => setTabStop(e.currentTarget, e.target)}
    >
      {all.map((f) => <Group key={f.name} field={f} />)}
      {sampledLines.value > 0 && (
        <p>{t("Open a field to count it. Until then its values are those of the newest {n} lines.", { n })}</p>
      )}
    </aside>
  );
}

// A label that the newest lines lack has no values until it is counted.
function isWorthListing({ values, exact }: Field): boolean {
  return values.some((v) => v.value !== "") || (values.length === 0 && !exact);
}

const first = ["level", "topic", "host"];

// Level, topic and host first; then fields with few values, which are the most useful for filtering. The sample
// decides that, so that a field stays in place when its count arrives.
function inOrder(all: readonly Field[]): Field[] {
  const few = new Set(sampledFields.value.filter(hasFewValues).map((f) => f.name));
  const place = (f: Field) => {
    const known = first.indexOf(f.name);
    return known >= 0 ? known : first.length + (few.has(f.name) ? 0 : 1);
  };
  return [...all].sort((a, b) => place(a) - place(b));
}

function hasFewValues({ lines, values }: Field): boolean {
  return values.slice(0, 5).reduce((n, v) => n + v.lines, 0) >= lines / 2;
}
