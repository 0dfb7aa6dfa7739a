// Names and values that complete the word before the caret.

export type Vocabulary = ReadonlyMap<string, readonly string[]>; // the values of each name, most frequent first

export interface Completion {
  label: string;
  before: string; // the new text before the caret
  whole: boolean; // a name with its value
}

const completionsMax = 8;
const lastWord = /(?<=^|[\s(])(-?)([A-Za-z_][\w.-]*)(?:(!=|=|:)([^\s"()]*))?$/;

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
  const all = [...vocabulary].filter(([known]) => /^[A-Za-z_][\w.-]*$/.test(known));
  const names = all.filter(([known]) => known.split(".").some(starts) || starts(known));
  const values = name.length < 3 ? [] : all.flatMap(([known, of]) => of.filter(starts).map((value) => ofValue(known, value)));
  return [...names.map(([known]) => ({ label: `${known}=`, before: `${head}${known}=`, whole: false })), ...values].slice(0, completionsMax);
}

// In quotes, where a character would otherwise have a meaning. Backslashes count only before a quote.
function written(value: string): string {
  if (/^\w[\w./-]*$/.test(value)) return value;
  return `"${value.replace(/(\\*)("|$)/g, (_, slashes: string, quote: string) => slashes + slashes + (quote && '\\"'))}"`;
}
