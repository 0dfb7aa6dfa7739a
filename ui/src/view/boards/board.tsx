// Shows a dashboard, which is a screen of charts and lists that refresh automatically.

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { tilesOf, titleOf, withTiles, type Saved, type Tile } from "../../node/saved.ts";
import { timeIn, withTime } from "../../search/params.ts";
import { rangeAt, withFixedTimes } from "../../search/range.ts";
import { emptySearch, fromAddress, toAddress } from "../../search/search.ts";
import { boardAddress, boardName, boardTime, editedTile, openBoard } from "../../state/board.ts";
import { go } from "../../state/page.ts";
import { create } from "../../state/saved.ts";
import { useBoard } from "../../state/tiles.ts";
import { LineText } from "../../text/line_view.tsx";
import { t } from "../../words/words.ts";
import { describe } from "../saved/describe.ts";
import { Tools } from "../cluster/tools.tsx";
import { Button } from "../controls.tsx";
import { Boundary } from "../dialogs/boundary.tsx";
import { CopyButton } from "../line/copy.tsx";
import { Login } from "../login/login.tsx";
import { SearchLink } from "../saved/link.tsx";
import { useSaving } from "../saved/saving.tsx";
import { TitleField } from "../saved/title_field.tsx";
import { adoptStyles } from "../styles.ts";
import { tileName } from "./tile_name.ts";
import { TileInside } from "./tiles.tsx";
import { BoardTime } from "./time.tsx";
import styles from "./boards.css?inline";

adoptStyles(styles);

export function BoardPage(): JSX.Element {
  return <Board key={boardName.value} name={boardName.value} />;
}

function Board({ name }: { name: string }): JSX.Element {
  const { board, failed } = useBoard(name);
  const [editing, setEditing] = useState(false);
  const { attempt, save, problem } = useSaving();
  const seen = board === "missing" ? undefined : board;
  const title = seen ? titleOf(seen.document) : "";
  useEffect(() => void (document.title = `${title || name} · oklog`), [title]);
  const copy = async ({ document }: Saved) => {
    const mine = { ...document, title: t("Copy of {name}", { name: title }) };
    const written = await attempt(mine, () => create("board", mine));
    if (written?.kind === "done" && written.is) openBoard(written.is.name);
  };
  const saveTime = async (it: Saved) => {
    const written = await save(it, withTiles(it.document, tilesOf(it.document).map(atBoardTime)));
    if (written?.kind === "done") openBoard(name);
  };
  return (
    <div class="board">
      <div class="board-head">
        <h1><SearchLink search={emptySearch}>oklog</SearchLink></h1>
        {seen && editing ? (
          <TitleField name={t("Name")} title={title} rename={(to) => save(seen, { ...seen.document, title: to })} />
        ) : (
          <h2><LineText text={title} /></h2>
        )}
        {seen && <BoardTime />}
        {seen && editing && boardTime.value && <Button onClick={() => void saveTime(seen)}>{t("Save this time range")}</Button>}
        {seen?.readOnly && <Button onClick={() => void copy(seen)}>{t("Save a copy")}</Button>}
        {seen && !seen.readOnly && <Button aria-pressed={editing} onClick={() => setEditing(!editing)}>{t("Edit")}</Button>}
        {seen && <CopyButton text={() => new URL(boardAddress(name, fixedTime(seen)), location.href).href}>{t("Copy link")}</CopyButton>}
        {document.fullscreenEnabled && <Button class="wall" onClick={toggleFullScreen}>{t("Full screen")}</Button>}
        <Tools />
      </div>
      <Login />
      {failed && <p class="shortcoming" role="alert">{t("Cannot connect to the node. Check that it is running.")}</p>}
      {board === "missing" && <p role="alert">{t("This dashboard does not exist, or you do not have permission to read its topics.")}</p>}
      {problem}
      {seen && <Grid board={seen} change={editing ? (tiles) => void save(seen, withTiles(seen.document, tiles)) : undefined} />}
    </div>
  );
}

// If the browser denies the request, nothing changes.
function toggleFullScreen(): void {
  (document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen()).catch(() => {});
}

const atBoardTime = (tile: Tile): Tile => ({ ...tile, query: withTime(tile.query, boardTime.value) });

// Returns the time range on screen as absolute times. A link has only one range, so tiles with different ranges keep them.
function fixedTime(board: Saved): string {
  const now = Date.now();
  const searches = tilesOf(board.document).map((tile) => fromAddress(atBoardTime(tile).query, now).search);
  const times = new Set(searches.map((search) => timeIn(toAddress(withFixedTimes(search, rangeAt(search, now))))));
  return times.size === 1 ? [...times][0]! : boardTime.value;
}

type Change = (tiles: Tile[]) => void;

// Each tile's Preact key is based on its content, so that a tile keeps its data when it is moved or renamed.
function Grid({ board, change }: { board: Saved; change?: Change }): JSX.Element {
  const tiles = tilesOf(board.document);
  const shows = tiles.map((tile) => tile.kind + tile.query);
  const keys = shows.map((what, i) => `${shows.slice(0, i).filter((other) => other === what).length} ${what}`);
  // Moving an element makes it lose the focus, so the focus is restored afterwards.
  const focused = useRef<HTMLElement | null>(null);
  useLayoutEffect(() => {
    if (document.activeElement === document.body) focused.current?.focus();
  }, [keys.join()]);
  if (tiles.length === 0) return <p>{t("This dashboard is empty. To add a panel, run a search and click “Pin”.")}</p>;
  return (
    <div class="tiles" style={{ "--across": Math.ceil(Math.sqrt(tiles.length)) }} onFocusIn={(e) => (focused.current = e.target as HTMLElement)}>
      {tiles.map((tile, at) => (
        <section key={keys[at]} class="tile">
          <TileHead board={board} at={at} change={change} />
          <Boundary key={boardTime.value}><TileInside {...atBoardTime(tile)} /></Boundary>
        </section>
      ))}
    </div>
  );
}

function TileHead({ board, at, change }: { board: Saved; at: number; change?: Change }): JSX.Element {
  const tiles = tilesOf(board.document);
  const tile = tiles[at]!;
  const { search } = fromAddress(atBoardTime(tile).query);
  const unnamed = tileName(tile.kind, search.view);
  const name = tile.title || unnamed;
  if (!change) {
    return <h3><SearchLink search={search}><LineText text={name} /></SearchLink> <small><LineText text={describe(search)} /></small></h3>;
  }
  const others = tiles.filter((other) => other !== tile);
  const put = (place: number, it: Tile) => change([...others.slice(0, place), it, ...others.slice(place)]);
  // Use aria-disabled, because `disabled` would drop the focus when a tile reaches the first or last position.
  const mover = (to: number) => ({ "aria-disabled": !tiles[to], onClick: () => tiles[to] && put(to, tile) });
  const edit = () => {
    editedTile.value = { board, at, time: boardTime.value };
    go(fromAddress(tile.query).search);
  };
  return (
    <div class="tile-tools">
      <TitleField name={t("Title of {name}", { name })} title={tile.title} placeholder={unnamed} rename={(title) => put(at, { ...tile, title })} />
      <Button class="edit" aria-label={t("Edit {name}", { name })} title={describe(search)} onClick={edit}>{t("Edit")}</Button>
      <Button aria-label={t("Move {name} earlier", { name })} {...mover(at - 1)}>←</Button>
      <Button aria-label={t("Move {name} later", { name })} {...mover(at + 1)}>→</Button>
      <Button aria-label={t("Remove {name}", { name })} onClick={() => change(others)}>×</Button>
    </div>
  );
}
