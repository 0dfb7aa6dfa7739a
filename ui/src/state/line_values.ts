// Looks up a name in a line in the same order as a node does: level, service, topic, labels, the fields of its log
// format, and finally its other fields.

import { serviceField } from "../node/record.ts";
import type { Field } from "../text/field.ts";
import { fieldsOf, withWrapped } from "../text/fields.ts";
import { withoutCr } from "../text/visible.ts";
import type { Line } from "./lines.ts";

// Returns undefined if the value can only be found by parsing the line's text.
export function knownValue(line: Line, name: string): string | undefined {
  if (name === "topic") return line.topic;
  if (name === serviceField) return line.service;
  const valueIn = (pairs: Line["labels"]) => pairs?.find(([key]) => key === name)?.[1];
  return (name === "level" ? line.level : undefined) ?? valueIn(line.labels) ?? valueIn(line.formatFields);
}

// Returns "" if the line has no value for `name`. Pass `fields` if the line's text has already been parsed.
export function valueOf(line: Line, name: string, fields?: readonly Field[]): string {
  const inText = () => withWrapped(fields ?? fieldsOf(withoutCr(line.line))).filter((f) => f.name === name);
  const value = knownValue(line, name) ?? inText().map((f) => f.value ?? "").join(",");
  return value || (name === "service" ? (line.service ?? "") : "");
}
