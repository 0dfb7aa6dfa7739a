// Describes a typed search after the node has parsed it. The web UI does not implement the search grammar.

export type Params = readonly (readonly [name: string, value: string])[];

// A suggested alternative to a term that the user typed.
export interface Offer {
  code: string;
  text: string; // The text to search for instead.
  from: string; // A date, or empty.
  to: string;
}

// One term of a search. A line must match every term. Joining the terms' texts with spaces reproduces the search.
export interface Term {
  kind: string;
  negated: boolean;
  text: string;
  inverted: string; // The text of the opposite term.
  label: string; // The text to display, without any negation.
  value: string; // For a text term, the literal text to match.
  note: string; // The reason why the term is searched as plain text, or empty if it was parsed normally.
  offers: readonly Offer[];
  oneOf?: { name: string; values: readonly string[] }; // Set for a condition such as level=warn,error.
}

// Describes the text to highlight in a line.
export interface Mark {
  pattern: string;
  regex: boolean;
  anyCase: boolean;
}

export interface ParsedSearch {
  terms: readonly Term[];
  params: Params; // The equivalent request parameters, using only those that all versions support where possible.
  marks: readonly Mark[];
  warnings?: readonly { text: string }[]; // Likely mistakes in the search.
}

export const nothingTyped: ParsedSearch = { terms: [], params: [], marks: [] };

export const textOf = (terms: readonly { text: string }[]): string => terms.map((term) => term.text).join(" ");
