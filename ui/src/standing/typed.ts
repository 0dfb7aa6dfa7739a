// Converts between the form's text and the document of an alert or managed output. Unknown keys are preserved.

import type { Document } from "../fleet/document.ts";
import { typedLines } from "../fleet/typed.ts";
import { count, text, texts } from "../node/json.ts";
import type { Kind } from "../node/standing.ts";
import { limitFor } from "./rule.ts";

export interface Typed {
  name: string;
  than: "more" | "fewer" | "new"; // "more" and "fewer" count lines, and "new" detects new patterns.
  unseenFor: string; // How long a pattern must have been absent to count as new.
  calc: string; // A function to evaluate instead of the number of lines, or empty.
  lines: string; // The threshold.
  minLines: string; // A window with fewer lines is not evaluated.
  during: string; // The working hours, with one period per line.
  zone: string;
  over: string;
  by: string;
  notify: string; // One address per line.
  changes: "yes" | ""; // If set, notifications include a report of recent changes.
  to: string;
  from: "now" | "shown"; // The point at which a new output starts.
  settings: string; // One name=value pair per line.
}

export function typedOf(name: string, d: Document): Typed {
  const calc = text(d, "calc");
  const fewer = text(d, "below") || count(d, "fewer_than");
  const settings = Object.entries((d.settings ?? {}) as Record<string, string>);
  const during = texts(d, "during").join("\n");
  return {
    // The browser's zone must not change the meaning of hours that were saved without a zone.
    during, zone: text(d, "zone") || (during ? "UTC" : Intl.DateTimeFormat().resolvedOptions().timeZone),
    minLines: String(count(d, "min_lines") || ""),
    name, calc, than: text(d, "new") ? "new" : fewer === undefined ? "more" : "fewer",
    unseenFor: text(d, "new") || "7d", lines: String(fewer ?? count(d, "more_than") ?? (calc ? text(d, "above") : 0)),
    over: text(d, "over") || "5m", by: text(d, "by"), notify: texts(d, "notify").join("\n"),
    changes: d.changes === true ? "yes" : "", to: text(d, "to"), from: "now",
    settings: settings.flatMap(([key, value]) => value.split("\n").map((v) => `${key}=${v}`)).join("\n"),
  };
}

export function documentOf(kind: Kind, typed: Typed, before: Document, begin: string): Document {
  const common = {
    ...without(before, optionalKeys), ...(typed.changes && { changes: true }),
    settings: settingsOf(typed.settings), paused: before.paused === true,
  };
  if (kind === "transfer") return { ...common, from: text(before, "from") || begin, to: typed.to.trim() };
  const notify = typedLines(typed.notify);
  const during = typedLines(typed.during);
  const hours = during.length > 0 && { during, zone: typed.zone.trim() };
  const noReminders = "repeat" in before && { repeat: null }; // A missing key would keep the old reminders.
  if (typed.than === "new") return { ...without(common, countingKeys), ...hours, new: typed.unseenFor, notify, ...noReminders };
  const calc = typed.calc.trim();
  const [more, fewer] = calc ? (["above", "below"] as const) : (["more_than", "fewer_than"] as const);
  const limit = calc ? limitFor(calc, typed.lines) : Number(typed.lines);
  return {
    ...without(common, calc ? ["new", "more_than", "fewer_than"] : ["new"]), ...hours,
    ...(calc && { calc }), ...(calc && typed.minLines && { min_lines: Number(typed.minLines) }),
    over: typed.over, by: typed.by.trim(), notify,
    [more]: typed.than === "more" ? limit : null,
    [fewer]: typed.than === "fewer" ? limit : null,
  };
}

// The form writes these keys only if they are in use.
const optionalKeys = ["changes", "calc", "above", "below", "min_lines", "during", "zone"];
// Nodes reject these keys in a rule that detects new patterns.
const countingKeys = ["over", "more_than", "fewer_than", "by", "for", "delay", "expect"];

function without(d: Document, keys: readonly string[]): Document {
  return Object.fromEntries(Object.entries(d).filter(([key]) => !keys.includes(key)));
}

// If a setting is repeated, as HTTP headers can be, its values are joined with newlines.
function settingsOf(lines: string): Record<string, string> {
  const all: Record<string, string> = {};
  for (const line of typedLines(lines)) {
    const [name, ...value] = line.split("=");
    const key = name!.trim();
    all[key] = (key in all ? `${all[key]}\n` : "") + value.join("=").trim();
  }
  return all;
}
