// What a search can do with text that is selected in a line.

import { fieldIs, labelName, where, type Condition } from "../search/condition.ts";
import { fieldsOf } from "../text/fields.ts";
import { withoutCr } from "../text/visible.ts";
import { valueOf } from "./line_values.ts";
import type { Line } from "./lines.ts";

const escaped = (text: string) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

// A condition that `line` meets because of `text`. A row rearranges its line, so that what is selected may be no text
// of the line: status=502 may stand for "status":502. Undefined if it spans such parts. `column`: where it was selected.
// `regex`: the search takes its words as expressions.
export function conditionFor(line: Line, text: string, { column = "", regex = false } = {}): Condition | undefined {
  if (column) return fieldIs(column, valueOf(line, column));
  if (line.line.includes(text)) return { kind: "and", text: regex ? escaped(text) : text };
  const label = line.labels?.find(([, value]) => value === text);
  if (label) return fieldIs(labelName(label[0]), text);
  if (text === line.topic) return fieldIs("topic", text);
  const fields = fieldsOf(withoutCr(line.line));
  const whole = fields.find(({ name, value }) => value !== null && [`${name}=${value}`, `${name}="${value}"`].includes(text));
  if (whole) return fieldIs(whole.name, whole.value!);
  const around = fields.find(({ name, value }) => value?.includes(text) && /^[A-Za-z_][\w.-]*$/.test(name));
  return around && where(`${around.name}~${escaped(text)}`);
}
