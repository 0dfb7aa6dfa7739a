// Polls the cluster's status while the tab is visible. Each poll contacts every node, so a large cluster is polled
// less often, unless the cluster panel is open or a query result is incomplete.

import { signal, type ReadonlySignal } from "@preact/signals";
import { askOnce, getJson, missingAccess } from "../node/ask.ts";
import { lackOf } from "../node/login.ts";
import { learnNames } from "../node/names.ts";
import { readStatus, type ClusterState } from "../node/status.ts";
import { lacksNodes } from "./notices.ts";
import { panel } from "./navigation.ts";
import { poll } from "./visibility.ts";

const oftenMs = 5_000;
const seldomMs = 15_000;
const perNodeMs = 500;

const known = signal<ClusterState | undefined>(undefined);
const answers = signal(true);
const said = signal(0);
let refused = false; // After access is denied, this stays true until the user signs in.

export const cluster: ReadonlySignal<ClusterState | undefined> = known; // The most recently received status.
export const saidAt: ReadonlySignal<number> = said; // ms
export const responds: ReadonlySignal<boolean> = answers;

export function watchCluster(): void {
  const isWatched = () => panel.value === "cluster" || lacksNodes.value;
  const pauseMs = () => Math.max(oftenMs, isWatched() ? 0 : Math.min(seldomMs, perNodeMs * (known.value?.nodes.length ?? 0)));
  poll({ ask: askStatus, pauseMs, restartOn: () => [missingAccess.value, isWatched()] });
}

export async function askStatus(stopped: AbortSignal): Promise<void> {
  if (refused && missingAccess.value) return;
  const { response, json } = await getJson("../-/status?nodes=1", { stopped, fetcher: askOnce });
  const lacks = response && lackOf(response);
  if (stopped.aborted) return;
  refused = lacks !== undefined;
  answers.value = json !== undefined || refused;
  if (json === undefined) return;
  known.value = readStatus(json);
  learnNames(known.value.nodes);
  said.value = Date.now();
}
