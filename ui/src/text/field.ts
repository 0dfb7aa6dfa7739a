// A field of a line, and where it is written.

export type Span = readonly [from: number, to: number]; // offsets in a line

export interface Field {
  name: string; // members of objects with dots: user.id
  value: string | null; // decoded, numbers as written; null for JSON's null
  format: "json" | "pair" | "access" | "syslog";
  keys: readonly Span[]; // the parts of its name; none if the format implies the name
  written: Span; // its value, without quotes
}
