// Renders the settings dialog and the list of keyboard shortcuts.

import type { JSX } from "preact";
import { browserZone } from "../../search/clock.ts";
import { panel } from "../../state/navigation.ts";
import { openAll } from "../../state/place.ts";
import { choose, settings, themes, type Settings as Chosen } from "../../state/settings.ts";
import { standing } from "../../state/standing.ts";
import { languages, t, text } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { shortcuts } from "../keys.ts";
import { Access } from "../login/access.tsx";
import "./settings.css";

const themeNames = { system: text("System default"), light: text("Light"), dark: text("Dark") };
const zones = (): string[] => Intl.supportedValuesOf("timeZone").filter((z) => z !== "UTC");

export function Settings(): JSX.Element {
  const { theme, zone, language, wrap, shortcuts: shortcutsOn } = settings.value;
  return (
    <div class="settings">
      <span id="theme">{t("Theme")}</span>
      <span role="radiogroup" aria-labelledby="theme">
        {themes.map((one) => (
          <label>
            <input
              type="radio"
              name="theme"
              checked={theme === one}
              onChange={() => choose({ theme: one })}
            />
            {t(themeNames[one])}
          </label>
        ))}
      </span>
      <label for="zone">{t("Time zone")}</label>
      <select id="zone" value={zone} onChange={(e) => choose({ zone: e.currentTarget.value })}>
        <option value="">{t("Browser default ({zone})", { zone: browserZone() })}</option>
        <option value="UTC">UTC</option>
        {zones().map((z) => <option value={z}>{z.replaceAll("_", " ")}</option>)}
      </select>
      <label for="language">{t("Language")}</label>
      <select
        id="language"
        value={language}
        onChange={(e) => choose({ language: e.currentTarget.value as Chosen["language"] })}
      >
        <option value="">{t("Browser default")}</option>
        {Object.entries(languages).map(([code, name]) => (
          <option value={code} lang={code}>
            {name}
          </option>
        ))}
      </select>
      <span>{t("Lines")}</span>
      <label>
        <input type="checkbox" checked={wrap} onChange={(e) => choose({ wrap: e.currentTarget.checked })} />
        {t("Wrap long lines")}
      </label>
      <span>{t("Keyboard shortcuts")}</span>
      <label>
        <input type="checkbox" checked={shortcutsOn} onChange={(e) => choose({ shortcuts: e.currentTarget.checked })} />
        {t("Single-key shortcuts")}
      </label>
      <span>{t("Cluster")}</span>
      <span class="elsewhere">
        <Button onClick={() => (panel.value = "keep")}>{t("Retention and drop rules")}</Button>
        {standing.value && <Button onClick={openAll}>{t("Alerts and outputs")}</Button>}
      </span>
      <Access />
    </div>
  );
}

export function Keys(): JSX.Element {
  return (
    <table class="keys">
      <tbody>
        {shortcuts.map(({ keys, does }) => (
          <tr>
            <th scope="row">
              {keys.map((key) => <kbd>{key}</kbd>)}
            </th>
            <td>{t(does)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
