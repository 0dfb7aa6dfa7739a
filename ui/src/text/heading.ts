// Separates the message of a plain text line from the heading that its logger added, such as the time, the level, the
// thread and the trace ID. The rules need no known layout. They extend those that the nodes use for the cards, which
// are in src/features/changes/line_heading.cc.

import { withBlankColours } from "./ansi.ts";
import type { Span } from "./field.ts";
import { hexId } from "./ids.ts";

export interface HeadingPart {
  kind: "time" | "level" | "host" | "program" | "logger" | "context";
  span: Span;
  value: string; // The part's text. For a time or a level, this excludes the brackets and punctuation.
}

export interface Heading {
  parts: HeadingPart[]; // Only spaces, separators and colour codes lie between the parts.
  end: number; // The offset at which the message begins.
}

export const headingChars = 1000; // The maximum length of a heading.

const month = "[A-Z][a-z]{2}";
const day = [
  String.raw`\d{4}[-/.]\d\d[-/.]\d\d[T -]|(?:\d\d[-/.]\d\d(?:[-/.]\d{2,4})?|\d{6}|[IWEF]\d{4}) +|\d{8}[ -]`,
  String.raw`(?:${month},? )?(?:${month} [ \d]?\d(?:, \d{4})? |\d\d[-/ ]${month}[-/ ]\d{4}[: ])`,
].join("|");
const clock = String.raw`\d\d?:\d\d:\d\d(?:[.,:]\d+)?(?: [AP]M)?(?:Z| ?[+-]\d\d:?\d\d| (?:UTC|GMT|[CEW]ES?T|[CEMP][SD]T|[BIJK]ST)| \d{4}(?=\]))?`;
const time = String.raw`(?:<\d{1,3}>(?:1 )?)?\[?((?:${day})?${clock}|\d{6} \d{6}|1\d{9}\.\d+)\]?(?=$|[\s[|,:])[,:]?`;
const levelWords = "TRACE|DEBUG|INFO|NOTICE|NOTE|LOG|WARN(?:ING)?|ERROR|SEVERE|CRIT(?:ICAL)?|ALERT|FATAL|PANIC|TRC|DBG|INF|WRN|ERR|FTL";
const level = String.raw`(?:\[ *)?(${levelWords})(?: *\])?:?(?=$|[\s[|])`;
const tag = String.raw`\[(?:[^[\]]|\[[^[\]]*\])*\]`;
const idTag = String.raw`\[(?:-(?: [^\]]*)?|(?=[^\s\]]*?${hexId})[^[\]]*|\w+:? ${hexId})\]:?(?=\s)`;
const bookkeeping = String.raw`(?:(?:trace|span|req|request|correlation)[_.-]?id|trace_flags|[pt]id|thread|logger|caller)`;
const labelledId = String.raw`${bookkeeping}(?:=[^\s"]*|: ?(?=[\w-]*?${hexId})[\w-]+,?)(?=\s|$)`;
const codeWord = String.raw`(?=\S*[\d@_.])\S+`; // A word that ordinary sentences do not have.
const name = String.raw`[A-Za-z_][^\s(/='"]*(?<!(?:Exception|Error|\.):?)`;

const starting = (pattern: string, flags = "") => new RegExp(`^(?:${pattern})`, flags);
const patterns = {
  time: starting(time),
  level: starting(level),
  // The first word of "Error connecting to the database" is not a level.
  markedLevel: starting(String.raw`(?=\[|\w+[:\t]|\w+  )${level}`, "i"),
  beforeTime: starting(String.raw`(?:${tag}|\d+:[A-Z]|[A-Z],)(?= +${time})`),
  tagBeforeLevel: starting(String.raw`${tag}(?= *${level})`),
  wordBeforeLevel: starting(String.raw`${codeWord}(?= +(?:${codeWord} +)?(?:${level}|\[Note\]|\[Warning\]))|\S+(?= [-|] ${level})`),
  host: starting(String.raw`[\w.-]+(?= [^\s:[]+\[\d+\]: )|[a-z][\w.-]*(?= [a-z][\w./-]*: )`),
  program: starting(String.raw`\S+`),
  restOfBrackets: starting(String.raw`[^[\]]*\]:?`),
  // A number after the level usually belongs to the message, as in "3 pots are empty".
  process: starting(String.raw`\d+(?= --- | \S+\.go:\d+\])|\d+#\d+:(?: \*\d+)?|[*#](?= )|std(?:out|err) [FP](?= )`),
  client: starting(String.raw`[\d.]+:\d+(?: ${time}|(?= - "))`),
  column: starting(String.raw`[^\s|]+(?= *\|)`),
  id: starting(`${idTag}|${labelledId}`, "i"),
  // A group such as "[No seats left]" is the message itself, unless a logger or a separator follows it.
  tag: starting(String.raw`(?=\[ *(?:[^\s\]]+ )?[^\s\]]*\d[^\]]*\]|\[ *[^\s\]]+ *\])${tag}:?(?=\s)|${tag}(?= +(?:[-:] |(?:\w+\.){2}))`),
  // Host names and file names also contain dots, so a word is kept if it may be the subject of the message.
  logger: starting(
    [
      String.raw`[\w./-]+\.(?:go|py|rb|rs|[jt]s|java|cc?|cpp):\d+[:\]]?(?=\s)`,
      String.raw`(?=\S*\.[A-Z[])(?=[a-z]|\S*\.\S*\.)${name}(?=\s)`,
      String.raw`(?=\S*\w[.:]+[A-Za-z_])${name}(?= +[-:|] |(?<!:)(?:  | [^a-z\d(]))`,
      String.raw`${name}(?= +${idTag})(?<=_\w+|root)`,
    ].join("|"),
  ),
  plainLogger: starting(String.raw`${name}(?= +[-:|] )`),
};

// `text` must end with the first line of the message. `messageAt` is the message's offset if a log format defines it.
export function headingOf(text: string, messageAt?: number): Heading {
  const plain = withBlankColours(text.slice(0, headingChars));
  const parts: HeadingPart[] = [];
  const has = (kind: HeadingPart["kind"]) => parts.some((part) => part.kind === kind);
  let at = /^ /.test(text) ? 0 : plain.search(/[^ ]|$/); // An indented line has no heading.
  let end = 0;
  let gap = "";
  const read = (kind: HeadingPart["kind"], pattern: RegExp, to?: number) => {
    const found = pattern.exec(plain.slice(at, to));
    return found && parts.push({ kind, span: [at, at + found[0].length], value: kind === "time" || kind === "level" ? found[1]! : found[0] });
  };
  const readPart = () => {
    const before = plain.slice(0, at);
    const last = parts.at(-1)?.kind;
    const isInMessage = at >= (messageAt ?? Infinity);
    const isOpen = !has("logger") && !isInMessage; // Only IDs and the level can follow the logger.
    if (last === "host") return read("program", patterns.program);
    if (!has("time") && isOpen && (read("time", patterns.time) || read("context", patterns.beforeTime))) return true;
    if (!has("level") && (read("level", patterns.level) || (has("time") && read("level", patterns.markedLevel)))) return true;
    if (!has("level") && read("context", patterns.tagBeforeLevel)) return true;
    if (read("context", patterns.id)) return true;
    if (!has("time") && !has("level")) return false;
    if (before.lastIndexOf("[") > before.lastIndexOf("]") && isOpen && read("context", patterns.restOfBrackets)) return true;
    if (last === "time" && !has("level") && read("host", patterns.host)) return true;
    if (!has("level") && !has("program") && !isInMessage && read("context", patterns.wordBeforeLevel)) return true;
    if (gap.includes("|") && !isInMessage && read("context", patterns.column)) return true;
    if (!isOpen) return false;
    if ([patterns.process, patterns.client, patterns.tag].some((pattern) => read("context", pattern))) return true;
    return !has("program") && (read("logger", patterns.logger) || (has("context") && read("logger", patterns.plainLogger)));
  };
  while (readPart() || (at < (messageAt ?? 0) && read("context", /^\S+/, messageAt))) {
    end = parts.at(-1)!.span[1];
    gap = /^(?:\s|\||(?<=\s)(?:-{1,3}|:)(?=\s))*/.exec(plain.slice(end))![0];
    at = end + gap.length;
  }
  // Colour codes that directly precede the message belong to it.
  return { parts, end: parts.length === 0 ? 0 : at - /(?:\x1b\[[\d;:]*m)*$/.exec(text.slice(end, at))![0].length };
}
