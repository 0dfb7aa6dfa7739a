// Saved and recent searches, below the star beside the field.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { fromAddress, type Search } from "../../search/search.ts";
import { shownTime } from "../../search/typed_time.ts";
import { go, results } from "../../state/page.ts";
import { forget, recent, save, saved, type Kept } from "../../state/searches.ts";
import { t } from "../../words/words.ts";
import { Button, onEnter } from "../controls.tsx";
import { Menu } from "../dialogs/menu.tsx";
import { windowNames } from "./time.tsx";

export function Searches(): JSX.Element {
  const [name, setName] = useState("");
  const here = describe(results.value.search);
  const keep = () => {
    save(results.value.search, name.trim() || here);
    setName("");
  };
  return (
    <Menu name={t("Saved and recent searches")} button="☆">
      <div class="joined save">
        <input
          type="text"
          aria-label={t("Name of this search")}
          placeholder={here}
          value={name}
          onInput={(e) => setName(e.currentTarget.value)}
          onKeyDown={onEnter(keep)}
        />
        <Button onClick={keep}>{t("Save")}</Button>
      </div>
      {saved.value.length > 0 && <h3>{t("Saved")}</h3>}
      {saved.value.map((k) => (
        <div class="kept">
          <SearchButton kept={k} />
          <Button aria-label={t("Forget {name}", { name: k.name })} onClick={() => forget(k)}>×</Button>
        </div>
      ))}
      {recent.value.length > 0 && <h3>{t("Recent")}</h3>}
      {recent.value.map((k) => <SearchButton kept={k} />)}
    </Menu>
  );
}

function SearchButton({ kept }: { kept: Kept }): JSX.Element {
  const { search } = fromAddress(kept.address);
  return (
    <Button class="choice" title={describe(search)} onClick={() => go(search)}>{kept.name || describe(search)}</Button>
  );
}

// Without its time.
export function wordsOf(s: Search): string {
  const typed = s.typed.trim() + (s.typed.trim() && s.exactCase ? " (Aa)" : "");
  const words = s.q === "" ? (typed ? "" : t("everything")) : s.regex ? `/${s.q}/` : `“${s.q}”`;
  const conditions = s.conditions.filter((c) => !c.off);
  const asked = conditions.map((c) => (c.kind === "where" ? c.text : `${c.kind === "and" ? t("and") : t("not")} “${c.text}”`));
  return [(s.invert ? `${t("not")} ` : "") + words, typed, ...asked].filter(Boolean).join(" · ");
}

function describe(s: Search): string {
  const when =
    s.window === "absolute"
      ? `${shownTime(s.from, false)} – ${shownTime(s.to, true)}`
      : t(windowNames[s.window]);
  return `${wordsOf(s)} · ${when}`;
}
