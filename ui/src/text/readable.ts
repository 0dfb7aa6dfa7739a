// Reformats a line so that its message comes first, followed by its other fields and its heading. The timestamp, the
// level and any fields that have their own column are omitted if the row already shows them. No other words are lost.

import { Excerpt } from "./excerpt.ts";
import type { Field, Span } from "./field.ts";
import { access, jsonStart } from "./fields.ts";
import { headingChars, headingOf, type HeadingPart } from "./heading.ts";
import { Prose } from "./prose.ts";
import { overlaps } from "./ranges.ts";

export interface Readable {
  message: Excerpt;
  details: Excerpt;
  levelAt?: Span; // The position of the level in the line, if the level was omitted.
}

// Describes the information that the row shows next to the text.
export interface Beside {
  level: string; // One of the six levels, or empty.
  host: string;
  service?: string;
  formatFields?: readonly [string, string][]; // The fields that the line's log format provides.
  columns: readonly string[];
  isRowTime: (date: string) => boolean;
  marks: readonly number[]; // The match offsets. A part of the heading that contains a match stays in front.
  brief?: boolean; // If true, only the first line of the message is kept, because the rest is a stack trace.
}

const messageNames = ["msg", "message", "MESSAGE", "Message", "@m", "@mt", "log", "event", "body"];
const levelName = /^(level|severity|log\.level|lvl|loglevel|levelname|severity_?text|@l)$/i;
const timeName = /^(@?timestamp|time|ts|@?t|date|datetime|asctime)$/i;

const colour = String.raw`(?:\x1b\[[\d;]*m)*`;
const wordsBeforeLevel = 3;
const detailsChars = 32 * 1024; // This limits the total size of the fields, because a long name is repeated for each array element.

export function readable(line: string, fields: readonly Field[], beside: Beside): Readable {
  const members = fields.filter((f) => f.format === "json");
  const messageAt = members.length > 0 ? undefined : formatMessageAt(line, beside);
  const feed = line.indexOf("\n", messageAt);
  // End of the free text.
  const end = members.length > 0 ? jsonStart(line) : feed < 0 ? line.length : feed - Number(line[feed - 1] === "\r");
  const prose = new Prose(line, end);
  const request = takeRequest(line, prose, fields, beside);
  const heading = headingOf(request.first.length > 0 ? "" : line.slice(0, end), messageAt);
  if (heading.end > 0) prose.take([0, heading.end]);
  const pairs = takePairs(line, prose, fields.filter((f) => spanOf(f)[0] >= heading.end), heading.end);
  const lifted = [...members, ...pairs, ...request.others];
  const placed = (place: Place) => heading.parts.filter((part) => placeOf(part, heading.parts, beside) === place);
  const levelField = beside.level ? lifted.find((f) => levelName.test(f.name)) : undefined;
  const levelAt = levelField
    ? spanOf(levelField)
    : heading.parts.some(isLevel) ? placed("omitted").find(isLevel)?.span : takeLevel(line, prose, beside.level);
  const said = messageOf(lifted);

  const [message, details] = [new Excerpt(line), new Excerpt(line)];
  for (const { span } of placed("front")) message.space().copy(span);
  for (const f of request.first) message.space().value(f);
  for (const span of prose.spans()) message.space().copy(span);
  if (said) message.space().value({ ...said, ...(beside.brief ? firstLine : withoutFeed)(said, line) });
  const rest = lifted.filter((f) => f !== said && f !== levelField && !isShownBeside(f, beside));
  const behind = message.text === "" ? message : details;
  // Without a message, the first fields must describe the event, which IDs and the service's name do not.
  const isOpaque = (f: Field) => behind === message && (f.value === beside.service || /^(?=.*[A-Z\d])[\da-zA-Z-]{16,}$/.test(f.value ?? ""));
  const rank = (f: Field) => (timeName.test(f.name) || /^\d{4}-\d\d-\d\dT/.test(f.value ?? "") ? 2 : Number(isOpaque(f)));
  for (const f of rest.sort((a, b) => rank(a) - rank(b))) if (behind.text.length < detailsChars) behind.space().field(f);
  if (members.length === 0 && !beside.brief) details.copy([end, line.length]); // The heading must not interrupt the message.
  for (const { span } of [...placed("behind"), ...placed("last")]) {
    for (const { 0: word, index } of line.slice(...span).matchAll(/\S+/g)) behind.space().copy([span[0] + index, span[0] + index + word.length]);
  }
  return { message, details, levelAt };
}

function spanOf({ keys, written }: Field): Span {
  return [keys[0]?.[0] ?? written[0], written[1]];
}

function messageOf(fields: readonly Field[]): Field | undefined {
  return messageNames.map((name) => fields.find((f) => f.name === name && f.value)).find(Boolean);
}

// Removes the trailing newline that container logs include in their message.
function withoutFeed({ value, written: [from, to] }: Field, line: string): Partial<Field> {
  return value?.endsWith("\n") && line.endsWith("\\n", to) ? { value: value.slice(0, -1), written: [from, to - 2] } : {};
}

function firstLine({ value, written }: Field, line: string): Partial<Field> {
  const { length } = /^(?:[^\\\n]|\\[^nr])*/.exec(line.slice(...written))![0];
  return { value: value!.split(/[\r\n]/)[0]!, written: [written[0], written[0] + length] };
}

// Returns the offset of the message according to the line's log format. A slow query log has a statement instead.
function formatMessageAt(line: string, { formatFields = [] }: Beside): number | undefined {
  const valueOf = (wanted: string) => formatFields.find(([name]) => name === wanted)?.[1];
  const value = valueOf("message") ?? valueOf("statement");
  const first = value ? line.indexOf(value) : -1;
  if (first < 0) return undefined;
  const at = line.lastIndexOf(value!, `${line}\n`.indexOf("\n", first)); // A short message may also occur in the heading.
  return at < headingChars ? at : undefined;
}

type Place = "front" | "behind" | "last" | "omitted"; // The position of a part of the heading, relative to the message.

const isLevel = ({ kind }: HeadingPart) => kind === "level";

function placeOf({ kind, span, value }: HeadingPart, parts: readonly HeadingPart[], beside: Beside): Place {
  const { level, host, service, marks, isRowTime } = beside;
  // NOTICE and CRITICAL say more than "info" and "fatal", so they are kept. The level's column can highlight a match.
  const word = value.toLowerCase();
  if (kind === "level" && word[0] === level[0] && (word.startsWith(level) || word.length === 3)) return "omitted";
  if (overlaps(marks, span) || (kind === "level" && level === "")) return "front";
  if (kind === "time") return isRowTime(value) ? "omitted" : "last";
  if (kind === "host" && value === host) return "omitted";
  if (kind !== "host" && kind !== "program") return "behind";
  // In a log that several programs share, the program's name is needed to understand the message.
  return parts.some((part) => part.kind === "program" && /^[^[/]+(?=.*\[)/.exec(part.value)?.[0] === service && service) ? "behind" : "front";
}

function isShownBeside(f: Field, { columns, host, isRowTime, marks }: Beside): boolean {
  if (overlaps(marks, spanOf(f))) return false;
  if (columns.includes(f.name)) return true;
  return (f.name === "host" && f.value === host) || (timeName.test(f.name) && isRowTime(f.value ?? ""));
}

// For an access log, the message consists of the method, path and status, as in "GET /tea 200".
function takeRequest(line: string, prose: Prose, fields: readonly Field[], beside: Beside): { first: Field[]; others: Field[] } {
  const own = fields.filter((f) => f.format === "access");
  const first = own.filter((f) => ["method", "path", "status"].includes(f.name));
  const found = first.length === 3 ? access.exec(line) : null;
  if (!found) return { first: [], others: [] };
  const date: Field = { name: "time", value: found[3]!, format: "access", keys: [], written: found.indices![3]! };
  prose.take([0, found[0].length]);
  return { first, others: [...own.filter((f) => !first.includes(f)), ...(isShownBeside(date, beside) ? [] : [date])] };
}

// Extracts all key=value pairs if one of them is the message. Otherwise, extracts only the trailing pairs and a
// leading time or level, because a pair in the middle of a sentence is part of that sentence.
function takePairs(line: string, prose: Prose, fields: readonly Field[], start: number): Field[] {
  const wholeOf = (f: Field): Span => [f.keys[0]![0], f.written[1] + (line[f.written[0] - 1] === '"' ? 1 : 0)];
  const isBlank = (from: number, to: number) => line.slice(Math.max(0, from), to).trim() === "";
  const standsAlone = ([from, to]: Span) => to <= prose.end && isBlank(from - 1, from) && isBlank(to, to + 1);
  const pairs = fields.filter((f) => f.format === "pair" && standsAlone(wholeOf(f)));
  let [head, tail] = [0, pairs.length];
  const endOf = (n: number) => (n < 0 ? start : wholeOf(pairs[n]!)[1]);
  const startOf = (n: number) => (n === pairs.length ? prose.end : wholeOf(pairs[n]!)[0]);
  const isTimeOrLevel = ({ name }: Field) => timeName.test(name) || levelName.test(name);
  while (tail > 0 && isBlank(endOf(tail - 1), startOf(tail))) tail--;
  while (head < tail && isTimeOrLevel(pairs[head]!) && isBlank(endOf(head - 1), startOf(head))) head++;
  const said = messageOf(pairs);
  // In "Response(status=1, msg=No seats left)", the pair holds only the first word of a phrase.
  const isWhole = said && (pairs.indexOf(said) >= tail || line[said.written[1]] === '"');
  const taken = isWhole ? pairs : [...pairs.slice(0, head), ...pairs.slice(tail)];
  for (const f of taken) prose.take(wholeOf(f));
  return taken;
}

// Removes a level that is not part of a heading, but only if it is spelled like `level`.
function takeLevel(line: string, prose: Prose, level: string): Span | undefined {
  if (level === "") return undefined;
  const name = level === "warn" ? "warn(?:ing)?" : level;
  const forms = String.raw`\[ *${colour}(?:${name}|${name.toUpperCase()}) *${colour}\]|${name.toUpperCase()}\b|${name}(?=:)`;
  const word = new RegExp(String.raw`(?<=^|\s|\])${colour}(?:${forms})${colour}:?(?:\s+-)?(?=$|[\s[])`);
  let before = "";
  for (const [from, to] of prose.spans()) {
    const found = word.exec(line.slice(from, to));
    before += ` ${line.slice(from, found ? from + found.index : to)}`;
    if (before.trim().split(/\s+/).length > wordsBeforeLevel) return undefined;
    if (!found) continue;
    const span = [from + found.index, from + found.index + found[0].length] as const;
    prose.take(span);
    return span;
  }
  return undefined;
}
