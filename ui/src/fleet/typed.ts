// Defines the fields of the input form, and converts between the form's text and an input document. Document keys
// that have no form field are preserved and shown under "Other keys".

import { asText, isObject, part } from "../node/json.ts";
import { text } from "../words/words.ts";
import { inputOf, tidy, type Document } from "./document.ts";
import { loose, looseText } from "./loose.ts";
import { typedList } from "./selection.ts";

export interface FormField {
  key: string; // The key in the document. Nested keys contain a dot, as in "except.tags".
  kind: keyof typeof kinds;
  title: string;
  hint?: string;
  example?: string; // The placeholder that is shown while the field is empty.
  choices?: Record<string, string>; // Maps each allowed value to its label.
  source?: Source; // If set, the field appears only for inputs with this source.
  required?: boolean;
  rare?: boolean; // If true, the field is shown under "More".
}

// To add a field to the form, add a row to this table. The form shows the fields in this order.
export const formFields: readonly FormField[] = [
  { key: "path", kind: "lines", title: text("Files"), source: "files", required: true, example: "/var/log/nginx/*.log",
    hint: text("Enter one path per line. * matches any name, and ** matches any directories.") },
  { key: "unit", kind: "names", title: text("Services"), source: "journal", example: "nginx", hint: text("Leave empty for all services") },
  { key: "topic", kind: "text", title: text("Topic"), example: "web" },
  { key: "tags", kind: "tags", title: text("On machines tagged"), example: text("all machines"),
    hint: text("Use web, db for either tag, or web+eu for both") },
  { key: "hosts", kind: "hosts", title: text("Or on hosts"), example: "db1, shop*" },
  { key: "multiline", kind: "text", title: text("Multi-line entries"), rare: true, example: text("automatic"),
    hint: text("Enter auto to keep stack traces together, none for single lines, or a regular expression for an entry's first line") },
  { key: "format", kind: "text", title: text("Log format"), rare: true, example: text("automatic"),
    hint: text("Enter a name such as postgresql, or none to turn recognition off") },
  { key: "labels", kind: "pairs", title: text("Labels"), rare: true, example: "env=prod" },
  { key: "start", kind: "text", title: text("Read existing files"), rare: true,
    choices: { "": text("automatic (from the end if older than a day)"),
      beginning: text("from the beginning"), end: text("from the end") } },
  { key: "time", kind: "text", title: text("Timestamp"), rare: true,
    choices: { "": text("automatic"), now: text("when the line is read"), line: text("from the line itself") } },
  { key: "except.tags", kind: "tags", title: text("Except machines tagged"), rare: true },
  { key: "except.hosts", kind: "hosts", title: text("Except hosts"), rare: true },
  { key: "percent", kind: "percent", title: text("Roll out first to"), rare: true,
    hint: text("of matching machines. The others keep the current version until you increase this.") },
];

export type Source = "files" | "journal" | "other";

// Maps each form field's key to its text. `name`, `source` and `more` do not correspond to a single document key.
export type Typed = Record<string, string> & { name: string; source: Source; more: string };

// Reports invalid form input. `error` is the UI message, and `text` is the line that could not be parsed.
export class Mistake extends Error {
  constructor(
    readonly error: string,
    readonly text: string,
  ) {
    super(error);
  }
}

interface Kind {
  fits: (value: unknown) => boolean; // Returns false if the value must go under "Other keys" instead.
  show: (value: unknown) => string;
  read: (typed: string) => unknown;
}

export const typedLines = (typed: string): string[] => typed.split("\n").flatMap((line) => line.trim() || []);
const isLine = (v: unknown) => typeof v === "string" && !v.includes("\n");
const listKind = (between: string, read: Kind["read"]): Kind => ({
  fits: (v) => [v].flat().every(isLine),
  show: (v) => [v].flat().filter((one) => typeof one === "string").join(between),
  read,
});
const arePairs = (v: unknown): v is object => isObject(v) && !Array.isArray(v) && Object.values(v).every(isLine);

const kinds = {
  text: { fits: isLine, show: (v) => (typeof v === "string" ? v : ""), read: (typed) => typed.trim() },
  lines: listKind("\n", typedLines),
  names: listKind("\n", typedList),
  tags: listKind(", ", typedList),
  hosts: listKind(", ", typedList),
  pairs: { fits: arePairs, show: (v) => (arePairs(v) ? Object.entries(v).map((p) => p.join("=")).join("\n") : ""), read: readPairs },
  percent: { fits: (v) => typeof v === "number", show: (v) => asText(v ?? 100), read: (typed) => Number(typed || 100) },
} satisfies Record<string, Kind>;

export const fieldsFor = (source: Source): FormField[] => formFields.filter((f) => !f.source || f.source === source);

export function typedOf(name: string, d: Document): Typed {
  const input = Object.entries(inputOf(d));
  const source = d.journal !== undefined ? "journal" : d.path !== undefined || input.length === 0 ? "files" : "other";
  const hasField = ([key, value]: [string, unknown]) => {
    const kind = key === "journal" ? "names" : key === "name" ? "text" : fieldsFor(source).find((f) => f.key === key)?.kind;
    return kind !== undefined && kinds[kind].fits(value);
  };
  const more = input.filter((member) => !hasField(member)).map(([key, value]) => `${key}: ${looseText(value)}`);
  const shown = formFields.map((f) => [f.key, kinds[f.kind].show(f.key.split(".").reduce<unknown>(part, d))] as const);
  return { ...Object.fromEntries(shown), name, source, more: more.join("\n") };
}

export function documentOf(typed: Typed, before: Document): Document | Mistake {
  try {
    const more = Object.fromEntries(typedLines(typed.more).map(readOtherKey));
    const made: Record<string, unknown> = { journal: typed.source === "journal" ? (before.journal ?? "this") : undefined };
    for (const { key, kind } of fieldsFor(typed.source)) {
      const [outer, inner] = key.split(".") as [string, string?];
      const value = kinds[kind].read(typed[key] ?? "");
      made[outer] = inner ? tidy({ ...(made[outer] as Document | undefined), [inner]: value }) : value;
    }
    // "Other keys" may override the input's settings, but not the selection of machines.
    const input = inputOf(made);
    const targets = Object.fromEntries(Object.entries(made).filter(([key]) => !(key in input)));
    return tidy({ ...input, ...more, ...targets, paused: before.paused, switched: before.switched, resets: before.resets });
  } catch (e) {
    if (e instanceof Mistake) return e;
    throw e;
  }
}

function readOtherKey(line: string): [string, unknown] {
  const found = /^["']?([\w.-]+)["']?\s*:\s*(.*)$/s.exec(line);
  if (!found) throw new Mistake(text("Expected “key: value”: {text}"), line);
  return [found[1]!, loose(found[2]!)];
}

function readPairs(typed: string): Document | undefined {
  const pairs = typedLines(typed).map((line) => {
    const at = line.search(/[=:]/);
    if (at < 1) throw new Mistake(text("Expected “name=value”: {text}"), line);
    return [line.slice(0, at).trim(), line.slice(at + 1).trim()] as const;
  });
  return pairs.length > 0 ? Object.fromEntries(pairs) : undefined;
}

// Returns the form field for the key that a node has rejected, such as "except.hosts" or "path[1]".
export function fieldOf(rejectedKey = ""): string | undefined {
  const named = rejectedKey.split(/[.[]/)[0]!.toLowerCase();
  return formFields.find((f) => f.key.split(".")[0] === (named === "journal" ? "unit" : named))?.key;
}
