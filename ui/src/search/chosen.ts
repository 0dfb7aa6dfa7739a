// The values of a field that a search asks for, whether they were typed, clicked, or came with a link.

import { typedChip, type Chip } from "./chips.ts";
import { fieldIs, quoted, type Condition } from "./condition.ts";

// Empty unless the chip says that the field has one of some values.
export function chosenBy(chip: Chip, name: string): readonly string[] {
  if (chip.term) return chip.term.oneOf?.name === name ? chip.term.oneOf.values : [];
  const start = fieldIs(name, "")?.text;
  return start && chip.kind === "where" && !chip.off && chip.text.startsWith(start) ? [chip.text.slice(start.length)] : [];
}

export const withoutChoice = (chips: readonly Chip[], name: string): Chip[] => chips.filter((c) => chosenBy(c, name).length === 0);

// The condition on a field once a value is added to the chosen ones, or taken from them. Undefined if none is left.
export function toggled(chips: readonly Chip[], name: string, value: string): Condition | undefined {
  const chosen = new Set(chips.flatMap((c) => chosenBy(c, name)));
  if (!chosen.delete(value)) chosen.add(value);
  const values = [...chosen];
  if (values.length > 1) return typedChip(fieldIs(name, values.map(quoted).join())!.text);
  return values.length > 0 ? fieldIs(name, values[0]!) : undefined;
}
