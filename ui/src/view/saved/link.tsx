// Renders a link to a search or a dashboard. A plain click opens it without reloading the page.

import type { ComponentChildren, JSX } from "preact";
import { queryOf, titleOf, type Saved } from "../../node/saved.ts";
import { fromAddress, toAddress, type Search } from "../../search/search.ts";
import { boardAddress, openBoard } from "../../state/board.ts";
import { go } from "../../state/page.ts";
import { closePanel } from "../../state/navigation.ts";
import { LineText } from "../../text/line_view.tsx";
import { describe } from "./describe.ts";

const opens = (open: () => void) => (e: MouseEvent) => {
  if (e.ctrlKey || e.metaKey || e.shiftKey) return;
  e.preventDefault();
  closePanel();
  open();
};

interface SearchLinkProps {
  search: Search;
  beforeOpening?: () => void;
  children: ComponentChildren;
}

export function SearchLink({ search, beforeOpening, children }: SearchLinkProps): JSX.Element {
  const open = () => {
    beforeOpening?.();
    go(search);
  };
  return <a href={toAddress(search)} title={describe(search)} onClick={opens(open)}>{children}</a>;
}

export function SavedLink({ to: { kind, name, document } }: { to: Saved }): JSX.Element {
  const title = <LineText text={titleOf(document)} />;
  if (kind === "search") return <SearchLink search={fromAddress(queryOf(document)).search}>{title}</SearchLink>;
  return <a href={boardAddress(name)} onClick={opens(() => openBoard(name))}>{title}</a>;
}
