// Parses Java, Python, Go, Node, .NET, PHP and Ruby stack traces to find the exception and the frames that can be
// collapsed.

import type { Field } from "./field.ts";
import { fieldsOf, wrapsLine } from "./fields.ts";

export interface Stack {
  text: string;
  field?: string; // The field that contains the stack trace, or undefined if the line itself is the trace.
  thrown: string[]; // The exception and its root cause, if they are known.
}

// A range of whole lines in a text, including the final newline.
export interface Stretch {
  from: number;
  to: number;
  packages: string[]; // The package of each frame in the range. Empty if the range is not collapsed.
}

const frame = new RegExp(
  [
    String.raw`^(?:[ \t]+at (?=.*[(:<])(?:async )?|#\d+ (?=.*[({])|[ \t]*(?:from )?(?=\S+:\d+:in .*'$))(.+)`,
    String.raw`^([ |]*)[ >] File "(.+)", line .*(?:\r?\n\2   .*)*`, // A Python frame includes its source code.
    String.raw`^(?:created by )?(\S.*)\r?\n\t\S+\.(?:go|s):\d.*`,
  ].map((form) => String.raw`${form}\r?\n?`).join("|"),
  "gm",
);
const exception = /^(?:Exception in thread ".*?" |Unhandled [Ee]xception[.:] |Uncaught |[ \t]*)((?:[\w.$]*(?:Exception|Error)(?::| [[(]|$)|panic:|fatal error:).*)/m;
// Indented "Caused by" lines are ignored, because Java indents the causes of suppressed exceptions.
const cause = /(?:^[Cc]aused by:| --->|\[cause\]:) (.+?)(?= --->|$)/gm;
const belowBox = /^╰.*\r?\n(\w.*)/gm; // Python's Rich draws a box around the frames, and prints the exception below it.
const errorName = /^(err|error|exception)(\.message)?$/;
const thrownChars = 300;
const messageChars = 4096;
const innermost = 2; // This many innermost frames of each exception are always shown.
const packagesMax = 5; // For each exception, the first frame of up to this many packages is shown.

export function stackOf(line: string, fields: readonly Field[]): Stack | undefined {
  for (const { name, value } of [...fields, { name: undefined, value: line }]) {
    const frames = value?.includes("\n") ? [...value.matchAll(frame)] : [];
    const boxed = value?.includes("─ Traceback") ? [...value.matchAll(belowBox)].map((found) => found[1]) : [];
    if (frames.length + boxed.length === 0) continue;
    const [first, root] = boxed.length > 0 ? [boxed.pop(), boxed[0]] : thrownIn(value!, frames);
    // Go loggers put the error message and the stack trace in separate fields.
    const outer = first || fields.find((f) => errorName.test(f.name))?.value;
    return { text: value!.replaceAll("\r\n", name ? "\n" : "\r\n"), field: name, thrown: [outer, root].flatMap((one) => (one ? withoutPackage(one) : [])) };
  }
  // A shipper such as Fluent Bit puts a program's whole JSON line into one field.
  for (const { name, value } of fields.filter(wrapsLine)) {
    const inner = value?.includes("\\n") && stackOf("", fieldsOf(value));
    if (inner) return { ...inner, field: name };
  }
  return undefined;
}

// Spring puts the cause of a failed request at the end of a long message, which is always the same until then.
export function nestedException(message: string): string | undefined {
  const nested = message.includes("] with root cause") && /^.*; nested exception is (.+)\] with root cause/.exec(message.slice(0, messageChars));
  return nested ? withoutPackage(nested[1]!) : undefined;
}

function thrownIn(text: string, frames: readonly RegExpExecArray[]): (string | undefined)[] {
  if (frames[0]![3]) {
    // Python prints an exception after its frames, and prints the root cause first.
    const after = (f: RegExpExecArray) => /^(?: *\[Previous.*\s+)?[\s|]*([\w.]+(?::.*|(?!.)))/.exec(text.slice(f.index + f[0].length));
    const all = frames.flatMap((f) => after(f)?.[1] ?? []);
    return [all.pop(), all[0]];
  }
  const head = text.slice(0, frames[0]!.index).split(/ --->|^goroutine \d|^Stack trace:/m)[0]!.trimEnd();
  // The exception precedes the first frame, even if its class name is not recognized.
  return [exception.exec(head)?.[1] ?? head.split("\n").pop(), [...text.matchAll(cause)].pop()?.[1]];
}

function withoutPackage(thrown: string): string {
  return thrown.slice(0, thrownChars).split("\n")[0]!.trim().replace(/^(\w+\.)+(?=[A-Z][\w$]*(:| \(|$))/, "");
}

function packageOf([, call, , file, go]: RegExpExecArray): string {
  const place = (call ?? file ?? go!).slice(0, thrownChars);
  const library = /(?:node_modules|-packages)[\\/]([^\\/]+)|\b(node):/.exec(place);
  const own = go ? /^([^(]*\/)?\w+/ : file || /:\d+:\d+/.test(place) ? /[^\\/ (]+(?=[\\/][^\\/]*$)/ : /\w+\.\w+/;
  return library?.[1] ?? library?.[2] ?? own.exec(place)?.[0] ?? "";
}

// Splits the whole text into visible and collapsed ranges. For each exception, the innermost frames and the first
// frame of each additional package remain visible.
export function folded(text: string): Stretch[] {
  const runs: Stretch[][] = [];
  let end = -1;
  for (const f of text.matchAll(frame)) {
    if (f.index !== end) runs.push([]);
    end = f.index + f[0].length;
    runs.at(-1)![f[3] ? "unshift" : "push"]({ from: f.index, to: end, packages: [packageOf(f)] });
  }
  const folds: Stretch[] = [];
  for (const one of runs.flatMap(repeated).sort((a, b) => a.from - b.from)) {
    const last = folds.at(-1);
    if (last?.to === one.from) {
      last.to = one.to;
      last.packages.push(...one.packages);
    } else folds.push(one);
  }
  const all: Stretch[] = [];
  const showUpTo = (to: number) => ({ from: all.at(-1)?.to ?? 0, to, packages: [] });
  for (const fold of folds) if (fold.packages.length > 1) all.push(showUpTo(fold.from), fold);
  return [...all, showUpTo(text.length)];
}

function repeated(frames: readonly Stretch[]): Stretch[] {
  const seen = new Set<string | undefined>();
  return frames.filter(({ packages: [name] }, i) => {
    const isFolded = i >= innermost && (seen.has(name) || seen.size >= packagesMax);
    seen.add(name);
    return isFolded;
  });
}
