// The value that a line has for a name, found in the node's order: its level, service, topic or label, or else a field.

import { serviceField } from "../node/record.ts";
import type { Field } from "../text/field.ts";
import { fieldsOf, withWrapped } from "../text/fields.ts";
import { withoutCr } from "../text/visible.ts";
import type { Line } from "./lines.ts";

// Undefined if only the text can tell.
export function knownValue(line: Line, name: string): string | undefined {
  if (name === "topic") return line.topic;
  if (name === serviceField) return line.service;
  return (name === "level" ? line.level : undefined) ?? line.labels?.find(([label]) => label === name)?.[1];
}

// Empty if it has none. `fields`: those of its text, if they have been read already.
export function valueOf(line: Line, name: string, fields?: readonly Field[]): string {
  const inText = () => withWrapped(fields ?? fieldsOf(withoutCr(line.line))).filter((f) => f.name === name);
  return knownValue(line, name) ?? inText().map((f) => f.value ?? "").join(",");
}
