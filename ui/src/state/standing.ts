// Polls the status of alerts and managed outputs while the tab is visible, and more often while their panel is open.
// They are hidden if the node rejects the request. That happens if the node is too old, or if the user may read only
// some topics and lacks the `alert` permission.

import { computed, signal, type ReadonlySignal } from "@preact/signals";
import { getJson, missingAccess } from "../node/ask.ts";
import { readStanding, unresolved, type AllStanding, type Fired, type Standing } from "../node/standing.ts";
import { signedIn } from "./login.ts";
import { panel } from "./navigation.ts";
import { poll } from "./visibility.ts";

const everyMs = 15_000;
const openEveryMs = 3_000;

const known = signal<AllStanding | undefined>(undefined);
export const standing: ReadonlySignal<AllStanding | undefined> = known; // Undefined if it is unavailable.

export interface Firing {
  rule: Standing;
  fired: Fired;
}
export const firing = computed<Firing[]>(() => {
  const all = (known.value?.all ?? []).flatMap((rule) => unresolved(rule).map((fired) => ({ rule, fired })));
  return all.sort((a, b) => b.fired.since - a.fired.since);
});

let requests = 0;
// Polling pauses after a rejection, until the user signs in or opens a panel.
export const standingRefused = signal(false);

// Only the response to the latest request is used. If there is no response, the previous state is kept, because the
// cluster status already reports that the node is not responding.
export async function lookAtStanding(stopped?: AbortSignal): Promise<void> {
  const mine = ++requests;
  const { response, json } = await getJson("../standing", { stopped });
  if (mine !== requests || !response) return;
  const refused = (standingRefused.value = response.status >= 400 && response.status < 500);
  if (response.ok || refused) known.value = refused ? undefined : readStanding(json);
}

export function watchStanding(): void {
  poll({
    ask: lookAtStanding,
    pauseMs: () => (standingRefused.value ? Infinity : panel.value === "standing" ? openEveryMs : everyMs),
    restartOn: () => [missingAccess.value, signedIn.value, panel.value],
  });
}
