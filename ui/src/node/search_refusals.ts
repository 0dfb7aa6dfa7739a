// Turns search errors into user-friendly messages. The node's messages are part of its API and target programmers.

import { t, text } from "../words/words.ts";
import { olderNode } from "./ask.ts";
import { said } from "./said.ts";

// The named groups of each regular expression fill the placeholders in its message.
const known: readonly (readonly [RegExp, string])[] = [
  [/regexp: missing closing \): `(?<part>.*)`/s, text("The regular expression is missing a closing “)”: {part}")],
  [/regexp: missing closing \]: `(?<part>.*)`/s, text("The regular expression is missing a closing “]”: {part}")],
  [/regexp: expression too large/, text("The regular expression is too large.")],
  [/regexp: [^:]*: `(?<part>.*)`/s, text("This part of the regular expression is not valid: {part}")],
  [/^parsing 'from': (?<time>.*?): can't parse/s, text("“From” is not a time: {time}. Try 14:00, yesterday 14:00, 2026-12-21 14:00 or 30m.")],
  [/^parsing 'to': (?<time>.*?): can't parse/s, text("“To” is not a time: {time}. Try 14:00, yesterday 14:00, 2026-12-21 14:00 or now.")],
  [/^'from' \((?<from>\S+)\) is later than 'to' \((?<to>\S+)\)/, text("The time range ends ({to}) before it starts ({from}).")],
  [/^parsing 'where': (?<condition>.*): a number, a size/s, text("{condition} needs a number, a size (3KiB), a duration (250ms) or a level.")],
  [/^parsing 'search': the (search (has more|is longer) than|brackets of the search are nested)/, text("The search is too long. Remove some terms.")],
  [/^parsing 'where': at most|patterns given, but at most|^the patterns? ha\w+ \d+ bytes/, text("The search is too long. Remove some terms.")],
  [/^parsing 'where': (?<condition>.*): /s, text("{condition} is not a valid condition. Write it like host=web1 or status>=500.")],
];

// Returns undefined if the UI has no message of its own for this error.
export function ownWords(status: number, reason: string): string | undefined {
  if (status === 429) return t("The node is busy with other searches. Try again in a moment.");
  if (status === 414) return t("The search is too long. Remove some terms.");
  if (Object.values<string>(olderNode).includes(reason)) return t(reason);
  for (const [like, words] of known) {
    const found = like.exec(reason);
    if (!found) continue;
    const { from = "", to = "" } = found.groups ?? {};
    return t(words, { ...found.groups, from: said(from), to: said(to) });
  }
  return undefined;
}
