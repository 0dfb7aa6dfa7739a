// The sidebar lists services, levels and fields with their most frequent values, which the user can select or
// exclude. On a phone, the sidebar is shown as a dialog.

import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Field } from "../../node/fields.ts";
import { isVersion, serviceField } from "../../node/record.ts";
import { asksForAll } from "../../search/search.ts";
import { countFields, fields, hasOneValue, sampledFields, sampledLines, summarise } from "../../state/fields.ts";
import { useLoaded } from "../../state/loaded.ts";
import { results } from "../../state/page.ts";
import { closePanel, panel } from "../../state/navigation.ts";
import { choose, compact, settings } from "../../state/settings.ts";
import { number, t } from "../../words/words.ts";
import { buttonsIn, leftRight, moveFocus, setTabStop, upDown } from "../arrows.ts";
import { Button, TextInput } from "../controls.tsx";
import { Dialog } from "../dialogs/dialog.tsx";
import { later } from "../dialogs/later.tsx";
import { alwaysOpen, choosesService, Group, isInUse, openFields, shownMax } from "./group.tsx";
import "./side.css";

const Found = later(async () => (await import("./found.tsx")).Found);

const rowPx = 24.5; // The height of a field or a value in side.css.
const framePx = 96; // The space for the text box, the last button and the padding.
const previewMax = 5; // The number of rows of values in a field that opens automatically.
const listsAll = signal(false);

export function sideShown(): boolean {
  return compact.value ? panel.value === "fields" : settings.value.side;
}

export function showSide(yes: boolean): void {
  if (compact.value) panel.value = yes ? "fields" : undefined;
  else choose({ side: yes });
}

export function Side(): JSX.Element | null {
  if (panel.value !== "fields") return sideShown() ? <FieldList /> : null;
  return (
    <Dialog title={t("Fields")}>
      <FieldList />
    </Dialog>
  );
}

function FieldList(): JSX.Element {
  const self = useRef<HTMLElement>(null);
  const of = results.value;
  useEffect(() => {
    if (panel.value === "fields" && of.phase.value === "searching") closePanel(); // The user picked a value.
    void summarise(of);
  }, [of]);
  const open = openFields.value;
  useLoaded((stale) => countFields(of, open, stale), [of, open, settings.value.bars]);
  const tabToBoxOnly = () => setTabStop(self.current!, self.current!.firstChild); // Arrow keys reach the other items.
  useLayoutEffect(tabToBoxOnly);
  const all = inOrder(fields.value.filter(isWorthListing));
  // If all matching lines come from one version, that version is evidence and stays listed.
  const isTelling = (f: Field) => (isVersion(f.name) && !asksForAll(of.search)) || !(hasOneValue(f) || repeatsServices(f, all));
  const [rows, setRows] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([box]) => setRows(Math.floor((box!.target.clientHeight - framePx) / rowPx)));
    observer.observe(self.current!);
    return () => observer.disconnect();
  }, []);
  const [part, setPart] = useState("");
  return (
    <aside
      id="side"
      ref={self}
      aria-label={t("Fields")}
      onKeyDown={(e) => moveFocus(e, { ...upDown, ...(!(e.target instanceof HTMLInputElement) && leftRight) }, buttonsIn(e.currentTarget))}
      onFocusIn={tabToBoxOnly}
    >
      <TextInput type="search" tabindex={0} aria-label={t("Find a field or value")} placeholder={t("Find a field or value")} value={part} set={setPart} />
      {part.trim() ? <Found part={part.trim()} known={all} /> : <Groups all={withOneService(all.filter((f) => isInUse(f) || isTelling(f)))} rows={rows} />}
    </aside>
  );
}

// Lists as many fields as fit in `rows`. If there is space left, the common fields also show their values.
function Groups({ all, rows }: { all: readonly Field[]; rows: number }): JSX.Element {
  const levels = Math.min(shownMax, all.find((f) => f.name === "level")?.values.length ?? 0);
  const services = all.find((f) => f.name === serviceField || (f.name === "service" && choosesService.value));
  const servicesMax = Math.min(shownMax, 12 - levels); // This leaves space for other fields.
  const values = levels + Math.min(servicesMax, services?.values.length ?? 0);
  const isShort = !listsAll.value && !compact.value && asksForAll(results.value.search);
  const room = rows - values;
  let spare = compact.value ? 0 : room - all.length - 1;
  const previews = new Map<Field, number>(); // The number of rows for each field's values.
  for (const f of all.filter((one) => placeOf(one) >= alwaysOpen.length && one.values.length > 1)) {
    const frame = f.exact ? 0.25 : 1.25; // The padding, and the button that counts all lines.
    const fitting = Math.min(previewMax, f.values.length, Math.floor(spare - frame));
    if (fitting < Math.min(3, f.values.length)) continue;
    previews.set(f, fitting);
    spare -= fitting + frame;
  }
  const shown = all.filter((f, i) => !isShort || i < room || alwaysOpen.includes(f.name) || isInUse(f));
  const n = number(sampledLines.value);
  const listAll = (e: Event) => {
    (e.target as Element).previousElementSibling?.querySelector("summary")?.focus();
    listsAll.value = true;
  };
  return (
    <>
      {shown.map((f) => <Group key={f.name} field={f} listed={all} preview={previews.has(f)} most={f === services ? servicesMax : previews.get(f)} />)}
      {shown.length < all.length ? (
        <Button class="count" onClick={listAll}>{t("All {n} fields", { n: number(all.length) })}</Button>
      ) : (
        sampledLines.value > 0 && <p>{t("These values come from a sample of {n} lines. Open a field to count all lines.", { n })}</p>
      )}
    </>
  );
}

// If the user filters by a field called "service" that has all the service names, that field replaces the list of services.
function withOneService(listed: readonly Field[]): readonly Field[] {
  const [own, derived] = ["service", serviceField].map((name) => listed.find((f) => f.name === name));
  if (!own || !choosesService.value) return listed;
  const isNeeded = derived && (isInUse(derived) || derived.values.some(({ value }) => !own.values.some((v) => v.value === value)));
  return isNeeded ? listed : [own, ...listed.filter((f) => f !== own && f !== derived)];
}

function repeatsServices({ name, values }: Field, all: readonly Field[]): boolean {
  const services = all.find((f) => f.name === serviceField)?.values.map((v) => v.value) ?? [];
  return /^(topic|service|app|container)$/.test(name) && values.length > 0 && values.every(({ value }) => value === "default" || services.includes(value));
}

// A label that does not occur in the sample has no values until it has been counted.
function isWorthListing({ values, exact }: Field): boolean {
  return values.some((v) => v.value !== "") || (values.length === 0 && !exact);
}

const first = [...alwaysOpen, "namespace", "pod", "status", "path", "route", "host", "topic", "version", "method", "node", "container"];

// Returns a field's index in `first`, or -1. It also recognizes names such as k8s.pod.name and http.response.status_code.
function placeOf({ name }: Field): number {
  return first.indexOf(name.replace(/^(?:(?:k8s|kubernetes|http|url|req|res|request|response)[._])*([a-z]+)(?:[._]?code)?$|^(?:k8s|kubernetes)[._]([a-z]+)[._]name$/i, "$1$2"));
}

// Sorts the common fields first, followed by fields with few values, which are the most useful for filtering. The
// order is based on the sample, so that a field does not move when its exact counts arrive.
function inOrder(all: readonly Field[]): Field[] {
  const few = new Set(sampledFields.value.filter(hasFewValues).map((f) => f.name));
  const place = (f: Field) => {
    const known = placeOf(f);
    return known >= 0 ? known : first.length + (few.has(f.name) ? 0 : 1);
  };
  return [...all].sort((a, b) => place(a) - place(b));
}

function hasFewValues({ lines, values }: Field): boolean {
  return values.slice(0, 5).reduce((n, v) => n + v.lines, 0) >= lines / 2;
}
