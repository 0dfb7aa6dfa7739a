// Lists the saved searches in the star menu, with a text field for saving the current search.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { titleChars } from "../../node/saved.ts";
import { fromAddress } from "../../search/search.ts";
import { results } from "../../state/page.ts";
import { panel } from "../../state/navigation.ts";
import { saveSearch, takeSearchesAlong, useSaved } from "../../state/saved.ts";
import { forget, inBrowser, savedAddress } from "../../state/searches.ts";
import { t } from "../../words/words.ts";
import { describe } from "./describe.ts";
import { Button, onEnter, TextInput } from "../controls.tsx";
import { SavedLink, SearchLink } from "./link.tsx";
import { useSaving } from "./saving.tsx";

export function SavedSearches(): JSX.Element {
  const [name, setName] = useState("");
  const all = useSaved("search");
  const { attempt, problem } = useSaving();
  const { search } = results.value;
  const keep = async () => {
    const mine = { title: name.trim() || describe(search), query: savedAddress(search) };
    if ((await attempt(mine, () => saveSearch(mine.title, mine.query)))?.kind === "done") setName("");
  };
  return (
    <div class="saved-searches">
      <div class="joined save">
        <TextInput
          aria-label={t("Name of this search")} placeholder={describe(search)} maxLength={titleChars}
          value={name} set={setName} onKeyDown={onEnter(() => void keep())}
        />
        <Button onClick={() => void keep()}>{t("Save")}</Button>
      </div>
      <p class="quiet">{t("Saved items are shared with your colleagues.")}</p>
      {problem}
      {all === "failed" && <p class="shortcoming">{t("The list could not be loaded.")}</p>}
      {Array.isArray(all) && all.length > 0 && (
        <>
          <h2>{t("Saved")}</h2>
          {all.map((one) => <SavedLink key={one.name} to={one} />)}
          <Button class="choice quiet" onClick={() => (panel.value = "boards")}>{t("Rename or delete")} …</Button>
        </>
      )}
      {inBrowser.value.length > 0 && <InBrowser share={() => void attempt(undefined, takeSearchesAlong)} />}
    </div>
  );
}

// These searches were private when they were saved, so they are shared only if the user chooses to share them.
function InBrowser({ share }: { share: () => void }): JSX.Element {
  return (
    <>
      <h2>{t("Only in this browser")}</h2>
      {inBrowser.value.map((kept) => (
        <div class="kept">
          <SearchLink search={fromAddress(kept.address).search}>{kept.name}</SearchLink>
          <Button aria-label={t("Delete {name}", { name: kept.name })} onClick={() => forget(kept)}>×</Button>
        </div>
      ))}
      <Button class="share" onClick={share}>{t("Share these with colleagues")}</Button>
    </>
  );
}
