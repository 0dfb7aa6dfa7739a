// Loads a panel's code when the panel is first opened, to keep the initial page load small.

import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { t } from "../../words/words.ts";
import { FailedPart } from "./boundary.tsx";

type Panel<Props extends [object?]> = (...props: Props) => JSX.Element;

export function later<Props extends [object?]>(load: () => Promise<Panel<Props>>): Panel<Props> {
  const loaded = signal<Panel<Props> | undefined>(undefined);
  const failed = signal(false);
  const begin = async () => {
    try {
      const panel = loaded.value ?? (await load());
      loaded.value = panel;
      failed.value = false;
    } catch {
      failed.value = true;
    }
  };
  return (...[props]) => {
    useEffect(() => void begin(), []);
    const Inside = loaded.value as Panel<[object]> | undefined;
    if (Inside) return <Inside {...props} />;
    return failed.value ? <FailedPart text={t("Part of the web UI could not be loaded. Reload this page.")} /> : <p>{t("loading …")}</p>;
  };
}
