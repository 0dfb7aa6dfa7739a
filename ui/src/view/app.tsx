// Lays out the parts of the web UI from top to bottom. The data that they display is managed in state/.

import type { JSX } from "preact";
import { Bar } from "./bar/bar.tsx";
import { Bars } from "./bars/bars.tsx";
import { Changes } from "./changes/changes.tsx";
import { Panels } from "./cluster/cluster.tsx";
import { Boundary } from "./dialogs/boundary.tsx";
import { later } from "./dialogs/later.tsx";
import { useKeys } from "./keys.ts";
import { ListHead } from "./list/head.tsx";
import { Login } from "./login/login.tsx";
import { AlertOfLink, Banner } from "./notices/notices.tsx";
import { Side } from "./side/side.tsx";
import { OpenTab } from "./tabs/tabs.tsx";
import { boardName, editedTile } from "../state/board.ts";
import { awaitsFirstLine } from "../state/first_start.ts";
import { results } from "../state/page.ts";
import "./page.css";

const BoardPage = later(async () => (await import("./boards/board.tsx")).BoardPage);
const TileEditor = later(async () => (await import("./boards/editor.tsx")).TileEditor);
const Welcome = later(async () => (await import("./welcome/welcome.tsx")).Welcome);

// A dashboard has no search bar, but it still shows cluster problems and firing alerts. It has no list either,
// so <main> receives the focus when a dialog opens a dashboard.
export function App(): JSX.Element {
  useKeys();
  const isBoard = boardName.value !== "";
  return (
    <>
      <header>
        {!isBoard && <Bar />}
        <AlertOfLink />
        <Banner />
        <Panels />
        {editedTile.value && <TileEditor />}
      </header>
      <main tabindex={isBoard ? -1 : undefined}>
        <Boundary>{isBoard ? <BoardPage /> : awaitsFirstLine.value ? <Welcome /> : <SearchResults />}</Boundary>
      </main>
    </>
  );
}

function SearchResults(): JSX.Element {
  return (
    <>
      <Boundary><Side /></Boundary>
      <div class="results">
        <Login />
        <Boundary><Bars /></Boundary>
        <Boundary><Changes /></Boundary>
        <ListHead results={results.value} />
        <Boundary><OpenTab /></Boundary>
      </div>
    </>
  );
}
