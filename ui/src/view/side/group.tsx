// One field with its most frequent values.

import { computed, signal } from "@preact/signals";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Field, Value } from "../../node/fields.ts";
import { fieldIs } from "../../search/condition.ts";
import { beingCounted, countValues, needsCount } from "../../state/fields.ts";
import { addCondition } from "../../state/page.ts";
import { LineText } from "../../text/line_view.tsx";
import { lineCount, number, t } from "../../words/words.ts";
import { levelColour, levels } from "../bars/levels.ts";
import { Button } from "../controls.tsx";
import { ColumnButton } from "../line/column_button.tsx";
import { StatisticsOffer } from "../numbers/offer.tsx";

const shownMax = 8; // until the user asks for more
const valueChars = 200;
const alwaysOpen = ["level", "topic", "host"];
const turned = signal<Readonly<Record<string, boolean>>>({}); // opened or closed by a person

// The one that was opened last comes first, because the user waits for its count.
export const openFields = computed(() => {
  const names = new Set([...Object.keys(turned.value).reverse(), ...alwaysOpen]);
  return [...names].filter((name) => turned.value[name] ?? true);
});

export function Group({ field }: { field: Field }): JSX.Element {
  const { name } = field;
  const open = openFields.value.includes(name);
  const counting = beingCounted.value.has(name) && !field.exact;
  return (
    <div class="group">
      <details
        open={open}
        aria-busy={counting}
        onToggle={(e) => {
          const now = e.currentTarget.open;
          if (now !== open) turned.value = { ...turned.value, [name]: now };
        }}
      >
        <summary>
          <LineText text={name} />
          {open && counting && <span class="most">{t("counting …")}</span>}
          {!open && (
            <span class="most">
              <LineText text={mostOf(field)} />
            </span>
          )}
        </summary>
        {open && <StatisticsOffer field={field} />}
        {open && <Values field={field} />}
      </details>
      <ColumnButton name={name} aria-label={t("Show {name} as a column", { name })} />
    </div>
  );
}

function Values({ field }: { field: Field }): JSX.Element {
  const [all, showAll] = useState(false);
  const values = field.name === "level" ? byGravity(field.values) : field.values;
  const shown = all ? values : values.slice(0, shownMax);
  const others = field.lines - values.reduce((n, v) => n + v.lines, 0);
  return (
    <>
      {shown.map((v) => <ValueRow of={field} {...v} />)}
      {shown.length < values.length && <Button class="count" onClick={() => showAll(true)}>{t("Show more")}</Button>}
      {all && field.exact && others > 0 && <p>{t("{lines} with other values", { lines: lineCount(others) })}</p>}
      {needsCount(field) && <Button class="count" onClick={() => void countValues(field.name)}>{t("Count all")}</Button>}
    </>
  );
}

// "1,204" is exact, "1,204+" is still growing, and whatever has "~" is an estimate.
function amountOf({ exact, soFar }: Field, lines: number, share: number): string {
  if (exact) return number(lines);
  if (soFar === undefined) return `~${Math.max(1, Math.round(share))} %`;
  return soFar ? `${number(lines)}+` : `~${number(lines)}`;
}

function byGravity(values: readonly Value[]): Value[] {
  const place = (v: Value) => (levels as readonly string[]).indexOf(v.value);
  return [...values].sort((a, b) => place(a) - place(b));
}

function mostOf({ values }: Field): string {
  const seen = values.slice(0, 3).filter((v) => v.value !== "");
  return seen.map((v) => v.value.slice(0, 60)).join(", ");
}

function ValueRow({ of, value, lines }: Value & { of: Field }): JSX.Element {
  const ask = (not: boolean) => {
    const condition = fieldIs(of.name, value, { not });
    if (condition) addCondition(condition);
  };
  const share = of.lines > 0 ? (100 * lines) / of.lines : 0;
  const amount = amountOf(of, lines, share);
  const colour = of.name === "level" ? levelColour(value) : undefined;
  return (
    <div class="value" title={`${value}: ${amount}`}>
      <span class="share" style={{ width: `${share}%`, background: colour }} />
      <span class="text" onClick={() => ask(false)}>
        {value ? <LineText text={value} to={Math.min(value.length, valueChars)} /> : <i>{t("empty")}</i>}
      </span>
      <span class="counted">{amount}</span>
      <Button aria-label={t("Only {what}", { what: `${of.name}=${value}` })} onClick={() => ask(false)}>+</Button>
      <Button aria-label={t("Without {what}", { what: `${of.name}=${value}` })} onClick={() => ask(true)}>−</Button>
    </div>
  );
}
