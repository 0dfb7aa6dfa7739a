// A typed search as the node has parsed it. The page itself does not know the grammar.

export type Params = readonly (readonly [name: string, value: string])[];

// Something else that the user may have meant.
export interface Offer {
  code: string;
  text: string; // to search for instead
  from: string; // a day, or empty
  to: string;
}

// One of the parts of a search, all of which must hold. Their texts, joined by spaces, are the same search again.
export interface Term {
  kind: string;
  negated: boolean;
  text: string;
  inverted: string; // the text of the opposite term
  label: string; // for display, without its negation
  value: string; // of a text: its characters
  note: string; // why it is searched as plain text; empty if it was understood
  offers: readonly Offer[];
  oneOf?: { name: string; values: readonly string[] }; // of a condition such as level=warn,error
}

// What to highlight in a line.
export interface Mark {
  pattern: string;
  regex: boolean;
  anyCase: boolean;
}

export interface ParsedSearch {
  terms: readonly Term[];
  params: Params; // the same search, as far as possible in parameters that all versions know
  marks: readonly Mark[];
}

export const nothingTyped: ParsedSearch = { terms: [], params: [], marks: [] };

export const textOf = (terms: readonly { text: string }[]): string => terms.map((term) => term.text).join(" ");
