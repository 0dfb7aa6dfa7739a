// Turns search errors into user-friendly messages. The node's messages are part of its API and target programmers.

import { t, text } from "../words/words.ts";
import { said, type Notice } from "./said.ts";

const tooLong = text("The search is too long. Remove some terms.");

// The keys are the problems of the code "invalid_query" (see docs/reference/protocol.md).
const messages = new Map(Object.entries({
  regex_parenthesis: text("The regular expression is missing a closing “)”: {part}"),
  regex_bracket: text("The regular expression is missing a closing “]”: {part}"),
  regex_size: text("The regular expression is too large."),
  regex_syntax: text("This part of the regular expression is not valid: {part}"),
  time_from: text("“From” is not a time: {time}. Try 14:00, yesterday 14:00, 2026-12-21 14:00 or 30m."),
  time_to: text("“To” is not a time: {time}. Try 14:00, yesterday 14:00, 2026-12-21 14:00 or now."),
  range: text("The time range ends ({to}) before it starts ({from})."),
  quantity: text("{condition} needs a number, a size (3KiB), a duration (250ms) or a level."),
  condition: text("{condition} is not a valid condition. Write it like host=web1 or status>=500."),
  size: tooLong,
}));

// Returns undefined if the UI has no message of its own for this error.
export function ownWords(status: number, { text: reason, code, values = {} }: Notice): string | undefined {
  if (status === 429) return t("The node is busy with other searches. Try again in a moment.");
  if (status === 414) return t(tooLong);
  if (code === "older_node") return t(reason);
  const { problem = "", name, from = "", to = "" } = values;
  const message = code === "invalid_query" && messages.get(name ? `${problem}_${name}` : problem);
  return message ? t(message, { ...values, from: said(from), to: said(to) }) : undefined;
}
