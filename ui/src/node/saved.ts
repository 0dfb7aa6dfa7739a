// Saved searches and boards: the documents of the cluster that every reader may write.

import { list, text } from "./json.ts";
import type { DocumentVersion } from "./standing.ts";

export type SavedKind = "search" | "board";
export type Saved = DocumentVersion<SavedKind>;
export type Content = Saved["document"];

export const tileKinds = ["bars", "numbers", "list", "patterns"] as const;
export const tilesMax = 24;
export const titleChars = 200;

// What a board's document calls a panel.
export interface Tile {
  kind: string; // one of tileKinds, unless a newer version has written it
  title: string; // empty: the page describes it
  query: string; // the page's query string
}

export const titleOf = (d: Content): string => text(d, "title");
export const queryOf = (d: Content): string => text(d, "query");

export function tilesOf(board: Content): Tile[] {
  return list(board, "panels").map((j) => ({ kind: text(j, "kind"), title: text(j, "title"), query: text(j, "query") }));
}

export const withTiles = (board: Content, tiles: readonly Tile[]): Content => ({ ...board, panels: tiles });

// A document's name follows from its first title, because a cluster remembers deleted names for ever. `attempt`
// gives another one if that is taken.
export function nameFor(title: string, attempt = 0): string {
  const slug = title.toLowerCase().replace(/[^a-z0-9]+/g, "-").slice(0, 40).replace(/^-|-$/g, "");
  let hash = 0x811c9dc5 + attempt; // FNV-1a
  for (const c of title) hash = Math.imul(hash ^ c.codePointAt(0)!, 0x01000193);
  return [slug, (hash >>> 8).toString(16).padStart(6, "0")].filter(Boolean).join("-");
}
