// The user's settings for this browser. They are not part of a search or its URL.

import { effect, signal } from "@preact/signals";
import { stored } from "../base/stored.ts";
import { parseJson } from "../node/json.ts";
import { isZone, zone } from "../search/clock.ts";
import { languages, speak, type Language } from "../words/words.ts";

export const themes = ["system", "light", "dark"] as const;

export interface Settings {
  wrap: boolean; // long lines wrap instead of being cut off
  raw: boolean; // rows show lines as they were written
  bars: boolean; // over time, above the lines
  changes: boolean; // what changed, above the lines of an overview
  side: boolean; // the column with topics, hosts and fields
  shortcuts: boolean; // single keys act anywhere on the page; WCAG 2.1.4 requires a way to turn that off
  theme: (typeof themes)[number];
  zone: string; // in which times are shown and read: "UTC", "Asia/Shanghai"; empty: the browser's
  language: Language | ""; // empty: the browser's
}

const initial: Settings = { wrap: false, raw: false, bars: true, changes: true, side: true, shortcuts: true, theme: "system", zone: "", language: "" };

export const settings = stored("oklog.settings", readSettings);
export const narrow = signal(false); // the window is as narrow as a phone's

export function choose(part: Partial<Settings>): void {
  settings.value = { ...settings.value, ...part };
}

function readSettings(json: string): Settings {
  const s = { ...initial, ...(parseJson(json) as Partial<Settings> | undefined) };
  return {
    ...s,
    theme: themes.includes(s.theme) ? s.theme : "system",
    zone: typeof s.zone === "string" && isZone(s.zone) ? s.zone : "",
    language: s.language in languages ? s.language : "",
  };
}

export function applySettings(): void {
  const media = matchMedia("(max-width: 720px)");
  narrow.value = media.matches;
  media.addEventListener("change", () => (narrow.value = media.matches));
  effect(() => {
    zone.value = settings.value.zone;
    document.documentElement.dataset.theme = settings.value.theme;
    document.documentElement.lang = speak(settings.value.language);
  });
}
