// Shows the saved and recent searches in the star menu next to the search box.

import type { JSX } from "preact";
import { fromAddress } from "../../search/search.ts";
import { go } from "../../state/page.ts";
import { recent, type Kept } from "../../state/searches.ts";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { later } from "../dialogs/later.tsx";
import { Menu } from "../dialogs/menu.tsx";
import { describe } from "../saved/describe.ts";

const SavedSearches = later(async () => (await import("../saved/menu.tsx")).SavedSearches);

export function Searches(): JSX.Element {
  return (
    <Menu name={t("Saved and recent searches")} button="☆" whileOpen={<SavedSearches />}>
      {recent.value.length > 0 && <h2>{t("Recent")}</h2>}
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
