// Converts times that are typed, pasted from a log or found in the page's URL to a node's syntax. A time
// without a zone is in the zone that the page shows. See time_words.ts.

import { localTime, offsetMs, utcOffset, zone } from "./clock.ts";
import { hasDay, readTimeAgo, readTimeWords, type TimeWords } from "./time_words.ts";

// What a ULID and a node's clock can hold.
const firstYear = 1970;
const lastYear = 2261;
const dayMs = 86_400_000;

interface Clock {
  h: number;
  min: number;
  s: number;
}

function sameDay(a: Date, b: Date): boolean {
  return localTime(a.getTime()).date === localTime(b.getTime()).date;
}

// The days of one zone: the chosen one, or one at a distance from UTC. A day is a Date whose fields
// in UTC name it.
class Calendar {
  constructor(private readonly zoneS: number | undefined) {}

  private offset(at: number): number {
    return this.zoneS === undefined ? offsetMs(at) : this.zoneS * 1000;
  }
  dayBefore(now: number, days: number): Date {
    const t = new Date(now + this.offset(now));
    return new Date(Date.UTC(t.getUTCFullYear(), t.getUTCMonth(), t.getUTCDate() - days));
  }
  // When summer time ends an hour occurs twice, and `later` picks one. When it begins an hour is skipped, and
  // the next one is used.
  moment(day: Date, { h, min, s }: Clock, later: boolean): number {
    const asUtc = day.getTime() + ((h * 60 + min) * 60 + s) * 1000;
    const found = [-dayMs, dayMs]
      .map((away) => asUtc - this.offset(asUtc + away))
      .filter((t) => t + this.offset(t) === asUtc);
    if (found.length === 0) return asUtc - this.offset(asUtc - dayMs);
    return later ? Math.max(...found) : Math.min(...found);
  }
}

function clockOf(w: TimeWords, last: boolean): Clock {
  const unsaid = last ? 59 : 0;
  return {
    h: w.hour ?? (last ? 23 : 0),
    min: w.minute ?? unsaid,
    s: w.second ?? unsaid,
  };
}

// The first or the last second that is meant, in ms; undefined where the calendar has no such day.
function secondOf(w: TimeWords, end: boolean, now: number): number | undefined {
  const calendar = new Calendar(w.zoneS);
  const at = (day: Date) => calendar.moment(day, clockOf(w, end), end);
  if (w.daysAgo !== undefined) return at(calendar.dayBefore(now, w.daysAgo));
  if (w.weekday !== undefined) {
    const ago = (calendar.dayBefore(now, 0).getUTCDay() - w.weekday + 7) % 7;
    const begin = calendar.moment(calendar.dayBefore(now, ago), clockOf(w, false), false);
    return at(calendar.dayBefore(now, begin > now ? ago + 7 : ago));
  }
  if (!hasDay(w)) {
    // The most recent occurrence of this time of day.
    const today = calendar.moment(calendar.dayBefore(now, 0), clockOf(w, false), false);
    return at(calendar.dayBefore(now, today > now ? 1 : 0));
  }
  const dayIn = (year: number) => {
    const day = new Date(Date.UTC(year, w.month! - 1, w.day));
    return day.getUTCMonth() === w.month! - 1 && day.getUTCDate() === w.day ? day : undefined;
  };
  if (w.year !== undefined) {
    const day = w.year < firstYear || w.year > lastYear ? undefined : dayIn(w.year);
    return day && at(day);
  }
  const thisYear = calendar.dayBefore(now, 0).getUTCFullYear();
  const day = dayIn(thisYear);
  if (day && at(day) <= now + dayMs) return at(day);
  const before = dayIn(thisYear - 1); // a log's line of last December
  return before && at(before);
}

// An ambiguous zone name is accepted if it names the chosen zone, in summer or in winter.
function knowsZone(w: TimeWords, now: number): boolean {
  if (w.zoneName === undefined) return true;
  if (w.zoneS !== undefined) return false;
  const names = [0, 1, 2, 3].flatMap((quarter) =>
    ["en-US", "en-GB", "en-AU", "en-IN", undefined].map(
      (locale) =>
        new Intl.DateTimeFormat(locale, { timeZoneName: "short", timeZone: zone.value || undefined })
          .formatToParts(now - quarter * 91 * dayMs)
          .find((p) => p.type === "timeZoneName")?.value,
    ),
  );
  return names.some((n) => n?.toLowerCase() === w.zoneName);
}

// What `date +%s` and programs print: seconds, with a fraction maybe, or milliseconds since 1970.
function unixMs(text: string, end: boolean): number | undefined {
  const m = /^@?(\d{10})(?:(\d{3})|\.(\d*))?$/.exec(text);
  if (!m) return undefined;
  const ms = m[2] ?? (m[3] ? m[3].slice(0, 3).padEnd(3, "0") : end ? "999" : "000");
  return Number(m[1]! + ms);
}

// "now-15m", "now - 1 hour", "now+5m".
function fromNow(text: string, now: number): string | undefined {
  const m = /^now *([+-]) *(\d.*)$/.exec(text);
  if (!m) return undefined;
  const away = readTimeAgo(m[2]!) ?? m[2]!;
  const spans = [...away.matchAll(/(\d+)([dhms])/g)];
  if (spans.length === 0 || spans.map((s) => s[0]).join("") !== away) return undefined;
  if (m[1] === "-") return away;
  const ms = { d: dayMs, h: 3_600_000, m: 60_000, s: 1000 };
  const ahead = spans.reduce((sum, s) => sum + Number(s[1]) * ms[s[2] as keyof typeof ms], 0);
  return new Date(now + ahead).toISOString();
}

// The start or the end of a range. An end includes the whole day, minute or second that it names; with a
// fraction it is exact. Text that is not understood is returned unchanged, for the node to judge.
export function typedTime(text: string, end: boolean, now: number): string {
  const ago = readTimeAgo(text);
  if (ago) return ago;
  const away = fromNow(text, now);
  if (away) return away;
  const unix = unixMs(text, end);
  if (unix !== undefined) return new Date(unix).toISOString();
  const words = readTimeWords(text);
  const second = words && knowsZone(words, now) ? secondOf(words, end, now) : undefined;
  if (second === undefined) return text;
  return new Date(second + (words!.ms ?? (end ? 999 : 0))).toISOString();
}

// The end of a range that starts at `from`, a result of typedTime(). "14:00" is the next 14:00 after that,
// even in the future, but not after today.
export function typedEnd(text: string, from: string, now: number): string {
  const begin = /^\d{4}-/.test(from) ? Date.parse(from) : NaN;
  const words = readTimeWords(text);
  if (Number.isNaN(begin) || !words || hasDay(words)) return typedTime(text, true, now);
  const next = typedTime(text, true, begin + dayMs - 1000);
  const end = new Date(Date.parse(next));
  const today = new Date(now);
  return end > today && !sameDay(end, today) ? typedTime("today " + text, true, now) : next;
}

// As typedEnd(), but as people mean it in a form: from 14:00 to 15:00 is one hour, without the minute 15:00.
export function formEnd(text: string, from: string, now: number): string {
  const end = typedEnd(text, from, now);
  const words = readTimeWords(text);
  if (end === text || words?.hour === undefined || words.second !== undefined) return end;
  const before = Date.parse(end) - (words.minute === undefined ? 3_600_000 : 60_000);
  const isEmpty = /^\d{4}-/.test(from) && before < Date.parse(from); // "14:00 to 14:00" means that minute
  return isEmpty || Number.isNaN(before) ? end : new Date(before).toISOString();
}

// A requested time as a person would type it, with its UTC offset if it would otherwise be ambiguous.
export function shownTime(asked: string, end: boolean): string {
  const ms = /^\d{4}-.*Z$/.test(asked) ? Date.parse(asked) : NaN;
  if (Number.isNaN(ms)) return asked;
  const { date, time } = localTime(ms);
  const text = `${date} ${time}`.replace(end ? ".999" : ".000", "");
  if (Date.parse(typedTime(text, end, ms)) === ms) return text;
  return text + utcOffset(new Date(ms));
}
