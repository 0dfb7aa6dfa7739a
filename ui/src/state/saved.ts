// Reading and changing saved searches and boards. None of it needs a token beyond that for reading.

import { readDocuments, readHistory, removeDocument, writeDocument, type Past, type SaveResult } from "../node/documents.ts";
import { nameFor, queryOf, tilesOf, titleChars, titleOf, withTiles, type Content, type Saved, type SavedKind, type Tile } from "../node/saved.ts";
import { changes } from "./changes.ts";
import { useLoaded } from "./loaded.ts";
import { signedIn } from "./login.ts";
import { forget, inBrowser } from "./searches.ts";

export type Written = SaveResult<SavedKind>;

const attemptsMax = 4;

// Sorted by title. Undefined while they are loaded, "failed" if the node did not list them.
export function useSaved(kind: SavedKind): Saved[] | "failed" | undefined {
  const load = async () => (await readDocuments(kind))?.sort((a, b) => titleOf(a.document).localeCompare(titleOf(b.document))) ?? "failed";
  return useLoaded(load, [kind, changes.value, signedIn.value]);
}

export function useVersions({ kind, name, version }: Saved): Past<SavedKind>[] {
  return useLoaded(() => readHistory(kind, name), [kind, name, version]) ?? [];
}

// Replaces the version that the user saw, or deletes it if there is no `next`. A `seen` without a version must not exist.
export async function replace(seen: Pick<Saved, "kind" | "name" | "version">, next: Content | undefined): Promise<Written> {
  const written = await (next ? writeDocument({ ...seen, document: next }, seen.version, undefined) : removeDocument(seen, undefined));
  if (written.kind === "done") changes.value++;
  return written;
}

// The result is a conflict if there already is one with this title. A name that is taken by a document that was renamed, or
// that the user may not see or change, is skipped.
export async function create(kind: SavedKind, content: Content): Promise<Written> {
  const title = titleOf(content).slice(0, titleChars);
  for (let attempt = 0; ; attempt++) {
    const written = await replace({ kind, name: nameFor(title, attempt), version: "" }, { ...content, title });
    const isTaken =
      written.kind === "conflict"
        ? titleOf(written.other?.document ?? {}) !== title || written.other?.readOnly
        : written.kind === "refused" && ["name_taken", "saved_read_only"].includes(written.why?.code ?? "");
    if (!isTaken || attempt === attemptsMax) return written;
  }
}

// Adds tiles to a board, or to a new one with this title. Adding cannot undo anybody's change, so after a conflict it is
// repeated on their version.
export async function pin(tiles: readonly Tile[], to: Saved | string): Promise<Written> {
  const add = (board: Saved) => replace(board, withTiles(board.document, [...tilesOf(board.document), ...tiles]));
  let written = await (typeof to === "string" ? create("board", withTiles({ title: to }, tiles)) : add(to));
  for (let attempt = 0; written.kind === "conflict" && written.other && attempt < attemptsMax; attempt++) written = await add(written.other);
  return written;
}

export async function saveSearch(title: string, query: string): Promise<Written> {
  const written = await create("search", { title, query });
  const same = written.kind === "conflict" && written.other && queryOf(written.other.document) === query;
  return same ? { kind: "done", is: written.other } : written;
}

// Moves the searches that earlier versions kept in this browser to the cluster. One whose title a colleague has used gets a
// number. Those that fail stay in the browser; the result is the last failure.
export async function takeSearchesAlong(): Promise<Written> {
  let failure: Written | undefined;
  for (const kept of inBrowser.value) {
    let written = await saveSearch(kept.name, kept.address);
    for (let n = 2; written.kind === "conflict" && n <= attemptsMax; n++) written = await saveSearch(`${kept.name} (${n})`, kept.address);
    if (written.kind === "done") forget(kept);
    else failure = written;
    if (written.kind === "refused" && !written.why) break; // the node cannot be reached
  }
  return failure ?? { kind: "done" };
}
