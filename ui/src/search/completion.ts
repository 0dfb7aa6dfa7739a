// Suggests field names and values that complete the word before the caret.

export type Vocabulary = ReadonlyMap<string, readonly string[]>; // Maps each name to its values, most frequent first.

export interface Completion {
  label: string;
  before: string; // The text before the caret after the completion is applied.
  whole: boolean; // True if the completion includes both a name and a value.
}

const completionsMax = 8;
const lastWord = /(?<=^|[\s(])(-?)([A-Za-z_][\w.-]*)(?:(!=|=|:)([^\s"()]*))?$/;

// Returns true for a label that oklog sets for its own use.
export const isInternal = (name: string): boolean => name.startsWith("oklog.");

export function completionsOf(before: string, vocabulary: Vocabulary): Completion[] {
  const found = lastWord.exec(before);
  const isInQuotes = before.replace(/\\./g, "").split(/["“”]/).length % 2 === 0;
  if (!found || isInQuotes) return [];
  const [, minus, name = "", operator, begun = ""] = found;
  const head = before.slice(0, found.index) + minus!;
  const ofValue = (of: string, value: string) => {
    const label = `${of}${operator === "!=" ? "!=" : "="}${written(value)}`;
    return { label, before: `${head}${label} `, whole: true };
  };
  if (operator) {
    const values = (vocabulary.get(name) ?? []).filter((value) => value.toLowerCase().includes(begun.toLowerCase()));
    return values.slice(0, completionsMax).map((value) => ofValue(name, value));
  }
  const starts = (text: string) => text.toLowerCase().startsWith(name.toLowerCase());
  const all = [...vocabulary].filter(([known]) => /^[A-Za-z_][\w.-]*$/.test(known) && (isInternal(name) || !isInternal(known)));
  const names = all.filter(([known]) => known.split(".").some(starts) || starts(known));
  const values = name.length < 3 ? [] : all.flatMap(([known, of]) => of.filter(starts).map((value) => ofValue(known, value)));
  return [...names.map(([known]) => ({ label: `${known}=`, before: `${head}${known}=`, whole: false })), ...values].slice(0, completionsMax);
}

// Quotes a value if it contains special characters. Backslashes need escaping only when they precede a quote.
function written(value: string): string {
  if (/^\w[\w./-]*$/.test(value)) return value;
  return `"${value.replace(/(\\*)("|$)/g, (_, slashes: string, quote: string) => slashes + slashes + (quote && '\\"'))}"`;
}
