// Stack traces of Java, Python, Go, Node and .NET: what was thrown, and which frames can be folded away.

import type { Field } from "./field.ts";

export interface Stack {
  text: string;
  field?: string; // that holds it; missing if it is the line itself
  thrown: string[]; // the exception and its root cause, as far as they are known
}

// Lines of a text, with their last line feed.
export interface Stretch {
  from: number;
  to: number;
  packages: string[]; // of each frame in it; none if it is not folded
}

const frame = new RegExp(
  [
    String.raw`^[ \t]+at (?=.*[(:<])(?:async )?(.+)`,
    String.raw`^([ |]+)File "(.+)", line .*(?:\r?\n\2 .*)*`, // with its source code
    String.raw`^(?:created by )?(\S.*)\r?\n\t\S+\.(?:go|s):\d.*`,
  ].map((form) => String.raw`${form}\r?\n?`).join("|"),
  "gm",
);
const exception = /^(?:Exception in thread ".*?" |Unhandled [Ee]xception[.:] |Uncaught |[ \t]*)((?:[\w.$]*(?:Exception|Error)(?::| [[(]|$)|panic:|fatal error:).*)/m;
// Java indents the causes of a suppressed exception.
const cause = /(?:^[Cc]aused by:| --->|\[cause\]:) (.+?)(?= --->|$)/gm;
const errorName = /^(err|error|exception)(\.message)?$/;
const thrownChars = 300;
const innermost = 2; // frames of each exception that are always shown
const packagesMax = 5; // of each exception, whose first frame is shown

export function stackOf(line: string, fields: readonly Field[]): Stack | undefined {
  for (const { name, value } of [...fields, { name: undefined, value: line }]) {
    const frames = value?.includes("\n") ? [...value.matchAll(frame)] : [];
    if (frames.length === 0) continue;
    const [first, root] = thrownIn(value!, frames);
    // Go's loggers keep the error apart from its stack.
    const outer = first || fields.find((f) => errorName.test(f.name))?.value;
    return { text: value!, field: name, thrown: [outer, root].flatMap((one) => (one ? withoutPackage(one) : [])) };
  }
  return undefined;
}

function thrownIn(text: string, frames: readonly RegExpExecArray[]): (string | undefined)[] {
  if (frames[0]![3]) {
    // Python names an exception after its frames, and the root cause first.
    const after = (f: RegExpExecArray) => /^(?: *\[Previous.*\s+)?[ |]*([\w.]+(?::.*|(?!.)))/.exec(text.slice(f.index + f[0].length));
    const all = frames.flatMap((f) => after(f)?.[1] ?? []);
    return [all.pop(), all[0]];
  }
  const head = text.slice(0, frames[0]!.index).split(/ --->|^goroutine \d/m)[0]!.trimEnd();
  // Whatever its class is called, an exception stands before the first frame.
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

// All of a text, in order. Of each exception the innermost frames stay, and the first one of each further package.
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
