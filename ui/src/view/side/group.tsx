// Shows one field with its most frequent values.

import { computed, signal } from "@preact/signals";
import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import type { Field, Value } from "../../node/fields.ts";
import { serviceField } from "../../node/record.ts";
import { chosenBy, toggled, withoutChoice } from "../../search/chosen.ts";
import { fieldIs } from "../../search/condition.ts";
import { chips } from "../../state/box.ts";
import { isColumn } from "../../state/columns.ts";
import { beingCounted, countValues, needsCount } from "../../state/fields.ts";
import { addCondition, revise } from "../../state/page.ts";
import { LineText } from "../../text/line_view.tsx";
import { Name, useShortener } from "../../text/name.tsx";
import type { Shortener } from "../../text/short_names.ts";
import { lineCount, number, t } from "../../words/words.ts";
import { levelColour, levels } from "../bars/levels.ts";
import { Button } from "../controls.tsx";
import { ColumnButton } from "../line/column_button.tsx";
import { StatisticsOffer } from "../numbers/offer.tsx";

export const shownMax = 8; // The number of values that a field shows until the user asks for more.
const valueChars = 200;
export const alwaysOpen = [serviceField, "level"];
const turned = signal<Readonly<Record<string, boolean>>>({}); // The fields that the user has opened or closed.

// True if the search selects values of a field that is literally called "service".
export const choosesService = computed(() => chips.value.some((c) => chosenBy(c, "service").length > 0));

// The most recently opened field comes first, because the user is waiting for its counts.
export const openFields = computed(() => {
  const names = new Set([...Object.keys(turned.value).reverse(), ...alwaysOpen, ...(choosesService.value ? ["service"] : [])]);
  return [...names].filter((name) => turned.value[name] ?? true);
});

const chosenOf = ({ name }: Field) => chips.value.flatMap((c) => chosenBy(c, name));

// Returns true if the user has opened the field, filters by it or shows it as a column. Such a field is always listed.
export function isInUse(field: Field): boolean {
  const isFiltered = chips.value.some((c) => /^[-!]?"?([^"=!~<>:]+)"?[=!~<>:]/.exec(c.text)?.[1] === field.name);
  return Object.hasOwn(turned.value, field.name) || isFiltered || chosenOf(field).length > 0 || isColumn(field.name);
}

interface GroupProps {
  field: Field;
  listed: readonly Field[]; // All fields that the sidebar offers.
  most?: number; // This replaces `shownMax`.
  preview?: boolean; // If true, the field is open by default, but shows only the sample's estimates until it is used.
  only?: readonly string[]; // If set, only these values are shown, because the user searched for them.
}

export function Group(props: GroupProps): JSX.Element {
  const { field, only, preview } = props;
  const { name } = field;
  const heading = name === serviceField && !props.listed.some((f) => f.name === "service") ? t("service") : name;
  const isPreview = preview && !Object.hasOwn(turned.value, name);
  const open = only !== undefined || isPreview || openFields.value.includes(name);
  const counting = beingCounted.value.has(name) && !field.exact;
  return (
    <div class="group">
      <details
        open={open}
        aria-busy={counting}
        onClick={(e) => {
          if (isPreview && (e.target as Element).closest("button")) turned.value = { ...turned.value, [name]: true };
        }}
        onToggle={(e) => {
          const now = e.currentTarget.open;
          if (now !== open && !only) turned.value = { ...turned.value, [name]: now };
        }}
      >
        <summary>
          <LineText text={heading} />
          {open && counting && <span class="most">{t("counting …")}</span>}
          {!open && (
            <span class="most">
              <LineText text={chosenOf(field).join(", ") || mostOf(field)} />
            </span>
          )}
        </summary>
        {open && !isPreview && <StatisticsOffer field={field} />}
        {open && <Values {...props} preview={isPreview} />}
      </details>
      <ColumnButton name={name} tabindex={-1} aria-label={t("Show {name} as a column", { name })} />
    </div>
  );
}

function Values({ field, only, preview, most = shownMax }: GroupProps): JSX.Element {
  const [all, showAll] = useState(false);
  const values = field.name === "level" ? byGravity(field.values) : field.values;
  const lines = new Map(values.map((v) => [v.value, v.lines]));
  const chosen = chosenOf(field);
  const offered = [...new Set(only ?? [...lines.keys(), ...chosen])];
  const shown = offered.filter((value, i) => all || offered.length <= most || i < most - 1 || chosen.includes(value));
  const others = field.lines - values.reduce((n, v) => n + v.lines, 0);
  const box = useRef<HTMLDivElement>(null);
  const shorten = useShortener(box, ".text", offered.map((value) => value.slice(0, valueChars)), [serviceField, "service"].includes(field.name));
  return (
    <>
      <div ref={box}>
        {shown.map((value) => (
          <ValueRow key={value} of={field} value={value} lines={lines.get(value) ?? 0} chosen={chosen.includes(value)} shorten={shorten} />
        ))}
      </div>
      {shown.length < offered.length && <Button class="count" onClick={() => showAll(true)}>{t("Show more")}</Button>}
      {all && !only && field.exact && others > 0 && <p>{t("{lines} with other values", { lines: lineCount(others) })}</p>}
      {/* Any click in a preview opens the field properly, which starts the count. */}
      {needsCount(field) && <Button class="count" onClick={() => preview || void countValues(field.name)}>{t("Count all lines")}</Button>}
    </>
  );
}

// Formats a count. "1,204" is exact, "1,204+" is still being counted, and a leading "~" marks an estimate.
function amountOf({ exact, soFar }: Field, lines: number, share: number): string {
  if (lines === 0) return "";
  if (exact) return number(lines);
  if (soFar === undefined) return `~${Math.max(1, Math.round(share))} %`;
  return soFar ? `${number(lines)}+` : `~${number(lines)}`;
}

function byGravity(values: readonly Value[]): Value[] {
  const place = (v: Value) => (levels as readonly string[]).indexOf(v.value);
  return [...values].sort((a, b) => place(a) - place(b));
}

function mostOf({ values }: Field): string {
  const seen = values.slice(0, 3).filter((v) => v.value !== "" && v.lines > 0);
  return seen.map((v) => v.value.slice(0, 60)).join(", ");
}

function ValueRow({ of, value, lines, chosen, shorten }: Value & { of: Field; chosen: boolean; shorten: Shortener }): JSX.Element {
  const what = `${of.name}=${value || t("empty")}`;
  const without = fieldIs(of.name, value, { not: true });
  const toggle = () => revise((all) => [withoutChoice(all, of.name), toggled(all, of.name, value)]);
  const share = of.lines > 0 ? (100 * lines) / of.lines : 0;
  const amount = amountOf(of, lines, share);
  const colour = of.name === "level" ? levelColour(value) : undefined;
  return (
    <div class="value" title={`${value}: ${amount}`}>
      <Button class="pick" aria-label={t("Only {what}", { what })} aria-pressed={chosen} disabled={!without} onClick={toggle}>
        <span class="text">{value ? <Name text={value.slice(0, valueChars)} shorten={shorten} /> : <i>{t("empty")}</i>}</span>
      </Button>
      <span class="counted">{amount}</span>
      <span class="share" style={{ "--share": `${lines && Math.max(4, share)}%`, color: colour }} />
      {without && !chosen && (
        <Button class="without" tabindex={-1} aria-label={t("Exclude {what}", { what })} onClick={() => addCondition(without)}>−</Button>
      )}
    </div>
  );
}
