// Converts node messages from English and UTC to the user's language and time zone. Errors and notices are translated
// by their codes, and stay in English if they have none. Only a few notes and amounts are recognized by their wording.

import { effect, signal } from "@preact/signals";
import { dateAndTime } from "../search/clock.ts";
import { words } from "../words/words.ts";
import { zh } from "../words/zh.ts";
import { withNames } from "./names.ts";

// A warning or note from /-/status, or the error message for a rejected change.
export interface Notice {
  text: string; // Always in English.
  code?: string; // Older nodes do not send a code.
  values?: Record<string, string>;
  node?: string; // If only one node reports this notice, the short ID of that node.
}

interface Known {
  like: RegExp;
  text: string;
}

// The translations make up a tenth of the UI's code, so they are fetched only when Chinese is selected. English is
// shown until they arrive, or if they cannot be loaded.
const loaded = signal<typeof import("../words/said_zh.ts") | undefined>(undefined);
const translations = () => (words.value === zh ? loaded.value : undefined);

export async function loadTranslations(): Promise<void> {
  loaded.value = await import("../words/said_zh.ts");
}
effect(() => {
  if (words.value === zh) loadTranslations().catch(() => {});
});

let known: readonly Known[] | undefined;

export function said(what: string | Notice): string {
  return localized(typeof what === "string" ? translated(what) : translatedNotice(what));
}

// Capitalizes the first word before IDs are replaced by names, so that a node's name keeps its case.
export function capitalized(notice: Notice): string {
  return localized(translatedNotice(notice).replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase()));
}

function localized(sentence: string): string {
  return withNames(sentence).replace(/\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g, (time) => dateAndTime(Date.parse(time)));
}

function translatedNotice({ text, code = "", values = {}, node }: Notice): string {
  const all = translations();
  if (!all) return node ? `${node}: ${text}` : text;
  const template = all.templateFor(code, values);
  const sentence = template ? filled(template, { text, ...values }) : translated(text);
  return node ? `${node}：${sentence}` : sentence;
}

// Fills in a template. The values are translated too, because they may contain English such as "5 hours".
function filled(template: string, values: Record<string, string>): string {
  return template.replace(/\{(\w+)\}/g, (_, name: string) => translated(values[name] ?? "?"));
}

function translated(sentence: string): string {
  const saidZh = translations()?.saidZh;
  if (!saidZh) return sentence;
  known ??= Object.entries(saidZh).map(([english, text]) => ({ like: expression(english), text }));
  for (const { like, text } of known) {
    const found = like.exec(sentence);
    if (found) return filled(text, found.groups ?? {});
  }
  return sentence;
}

// Turns a template such as "{n} files" into a regular expression that matches any value of n.
function expression(english: string): RegExp {
  const plain = english.replace(/[\\^$.*+?()[\]|]/g, "\\$&");
  return new RegExp("^" + plain.replace(/\{(\w+)\}/g, "(?<$1>.+?)") + "$", "s");
}
