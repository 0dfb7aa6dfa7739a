// Shows each part of a search as a chip that can be edited, inverted, disabled or removed.

import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { isWord, labelOf, opposite, typedChip, type Chip } from "../../search/chips.ts";
import { where } from "../../search/condition.ts";
import { chips, replaceChip, rewriteChip } from "../../state/box.ts";
import { change, draft } from "../../state/page.ts";
import { compact } from "../../state/settings.ts";
import { LineText } from "../../text/line_view.tsx";
import { patternLabel } from "../../state/pattern_names.ts";
import { t } from "../../words/words.ts";
import { Button, onEnter, plainText } from "../controls.tsx";
import { Menu } from "../dialogs/menu.tsx";
import { meaningOf, noteOf } from "./chip_texts.ts";
import "./chips.css";

const wrappedMax = 3; // On a phone, any more chips than this share a single row.

export function Chips(): JSX.Element {
  const all = chips.value.map((chip, at) => ({ chip, at }));
  const shown = (typed: boolean) =>
    all.filter(({ chip }) => Boolean(chip.term ?? chip.linked) === typed).map((one) => <ChipView key={one.at} {...one} />);
  return (
    <div class={all.length > wrappedMax ? "chips" : "chips few"}>
      <span id="terms">{shown(true)}</span>
      <span id="conditions">{shown(false)}</span>
      {all.length === 0 && <Examples />}
      {draft.value.anyCase === true && !chips.value.some(isWord) && <AnyCase />}
    </div>
  );
}

function Examples(): JSX.Element {
  const examples = [t("two words"), t("\"a phrase\""), t("-without"), t("this OR that"), "host=web1", "status>=500", t("/regex?/")];
  return <span class="examples">{examples.map((example) => <code>{example}</code>)}</span>;
}

// i=true in a link also makes conditions ignore case, so it gets its own chip if no word chip shows the setting.
function AnyCase(): JSX.Element {
  return (
    <span class="chip">
      <small>{t("case-insensitive")}</small>
      <Button class="remove" aria-label={t("Remove {condition}", { condition: t("case-insensitive") })} onClick={() => change({ anyCase: false })} />
    </span>
  );
}

interface ChipProps {
  chip: Chip;
  at: number;
}

// Moves the focus to the search box before the focused control is removed, except on phones, where that would open
// the on-screen keyboard.
function keepFocus(): void {
  if (!compact.value) document.getElementById("q")!.focus();
}

function put(at: number, ...others: Chip[]): void {
  keepFocus();
  replaceChip(at, ...others);
}

function ChipView({ chip, at }: ChipProps): JSX.Element {
  const [open, setOpen] = useState(false);
  const label = patternLabel(chip.term ? where(chip.text) : chip) ?? labelOf(chip, draft.value.regex);
  const note = noteOf(chip);
  const logql = chip.term?.offers.find((offer) => offer.code === "logql");
  const isText = chip.term ? /^(text|wildcard|regex)$/.test(chip.term.kind) : isWord(chip);
  const classes = ["chip", isText && "word", note && "unclear", chip.off && "off"].filter(Boolean).join(" ");
  return (
    <>
      <span class={classes} onToggleCapture={(e) => setOpen((e.target as HTMLDetailsElement).open)}>
        <Menu name={t("Change {condition}", { condition: label })} button={<LineText text={label} />}>
          {open && <Choices chip={chip} at={at} />}
        </Menu>
        {note && <small title={note}>{note}</small>}
        <Button class="remove" aria-label={t("Remove {condition}", { condition: label })} onClick={() => put(at)} />
      </span>
      {logql && (
        <Button class="offer" onClick={() => put(at, typedChip(logql.text))}>
          <LineText text={t("Search for {search}", { search: logql.text })} />
        </Button>
      )}
    </>
  );
}

function Choices({ chip, at }: ChipProps): JSX.Element {
  const field = useRef<HTMLInputElement>(null);
  const { regex, anyCase } = draft.value;
  const other = opposite(chip);
  const edited = () => {
    field.current!.closest("details")!.open = false;
    keepFocus();
    void rewriteChip(at, isWord(chip) ? field.current!.value : field.current!.value.trim());
  };
  const choice = (name: string, act: () => void) => (
    <Button class="choice" onClick={() => (keepFocus(), act())}>{name}</Button>
  );
  return (
    <>
      <h2>{meaningOf(chip, draft.value)}</h2>
      <input ref={field} type="text" aria-label={t("Condition")} defaultValue={chip.text} onKeyDown={onEnter(edited)} {...plainText} />
      {other && choice(t("Invert: {condition}", { condition: patternLabel(other) ?? labelOf(other, regex) }), () => replaceChip(at, other))}
      {choice(chip.off ? t("Enable") : t("Disable"), () => replaceChip(at, { ...chip, off: !chip.off }))}
      {isWord(chip) && choice(anyCase ? t("Match case") : t("Ignore case"), () => change({ anyCase: !anyCase && "words" }))}
    </>
  );
}
