// Finds the IDs of requests, traces and other objects in a line's text.

import { withBlankColours } from "./ansi.ts";

// Matches a UUID, or at least 16 hexadecimal digits.
export const hexId = String.raw`(?:[\da-fA-F]{8}(?:-[\da-fA-F]{4}){3}-[\da-fA-F]{12}|[\da-fA-F]{16,})`;

// The lookbehind also excludes the decimal places of a number.
const wholeWord = (pattern: string) => String.raw`(?<![\dA-Za-z]|\b\d+\.)(?:${pattern})(?![\dA-Za-z])`;
const sign = String.raw`\\?["']? ?[:=] ?\\?["']?`;
const value = String.raw`\w(?:[\w-]{0,200}\w)?(?![.-]{0,9}\w)`;
const longId = new RegExp(wholeWord(hexId), "g");
const anyId = new RegExp(
  [
    String.raw`\b(?:[Tt]race|[Ss]pan|[Rr]eq(?:uest)?|[Cc]orrelation)[ _.-]?[Ii][Dd]${sign}(?!null|None|undefined)(?=[\w-]{3})(${value})`,
    // Other things often have small numbers as IDs, which would be found in unrelated lines.
    String.raw`(?:\b[a-z]?id|\b\w{0,30}(?:_id|I[Dd]))${sign}(?=[\w-]{6})(?=[\w-]{0,40}\d|\w{16})(${value})`,
    // Queue IDs, container IDs and random tokens mix letters and digits, unlike names such as Http11Processor.
    wholeWord(String.raw`${hexId}|(?=\d*[A-Fa-f])(?=[A-Fa-f]*\d)(?:[\dA-F]{10,}|[\da-f]{12,})|(?=(?:[A-Za-z]*\d+[A-Za-z]){2})[\dA-Za-z]{16,}`),
  ].join("|"),
  "g",
);

export interface FoundId {
  from: number; // The range includes a label such as "TraceID: ".
  to: number;
  id: string;
}

function find(pattern: RegExp, text: string, from: number, to: number): FoundId[] {
  // The text is read beyond `to`, so that an ID that is cut off there is still searched for in full.
  return [...withBlankColours(text.slice(from, to + 200)).matchAll(pattern)]
    .map((found) => ({ from: from + found.index, to: from + found.index + found[0].length, id: found[1] ?? found[2] ?? found[0] }))
    .filter((found) => found.from < to);
}

// Returns the IDs that a row may shorten.
export const longIdsIn = (text: string, from: number, to: number): FoundId[] => find(longId, text, from, to);

// Returns the IDs that are worth searching for.
export const idsIn = (text: string, from: number, to: number): FoundId[] => find(anyId, text, from, to);
