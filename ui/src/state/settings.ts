// Stores the user's settings for this browser. They are not part of a search or its URL.

import { effect, signal } from "@preact/signals";
import { stored } from "../base/stored.ts";
import { parseJson } from "../node/json.ts";
import { isZone, zone } from "../search/clock.ts";
import { languages, speak, type Language } from "../words/words.ts";

export const themes = ["system", "light", "dark"] as const;

export interface Settings {
  wrap: boolean; // If true, long lines wrap instead of being truncated.
  raw: boolean; // If true, rows show lines exactly as they were written.
  bars: boolean; // If true, a histogram is shown above the lines.
  changes: boolean; // If true, broad searches show the "What changed?" report above the lines.
  side: boolean; // If true, the sidebar with topics, hosts and fields is shown.
  shortcuts: boolean; // Enables single-key shortcuts. WCAG 2.1.4 requires a way to disable them.
  theme: (typeof themes)[number];
  zone: string; // The time zone for display and input, such as "Asia/Shanghai". Empty means the browser's zone.
  language: Language | ""; // If empty, the browser's language is used.
}

const initial: Settings = { wrap: false, raw: false, bars: true, changes: true, side: true, shortcuts: true, theme: "system", zone: "", language: "" };

export const settings = stored("oklog.settings", readSettings);
export const narrow = signal(false); // True if the window is as narrow as a phone screen.
export const compact = signal(false); // True on a phone, whether it is held upright or sideways.
export const medium = signal(false); // True if the window is too narrow for three cards side by side, as it is on a phone.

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
  const queries = [[narrow, "(max-width: 720px)"], [compact, "(max-width: 720px), (max-height: 500px)"], [medium, "(max-width: 1100px)"]] as const;
  for (const [isWithin, query] of queries) {
    const media = matchMedia(query);
    isWithin.value = media.matches;
    media.addEventListener("change", () => (isWithin.value = media.matches));
  }
  effect(() => {
    zone.value = settings.value.zone;
    document.documentElement.dataset.theme = settings.value.theme;
    document.documentElement.lang = speak(settings.value.language);
  });
}
