// The status of alerts and standing queries. Polled while the page is visible, and more often while their
// panel is open. They are hidden if the node refuses: it is older, or the user may read only some topics
// and lacks the right `alert`.

import { computed, signal, type ReadonlySignal } from "@preact/signals";
import { getJson, missingAccess } from "../node/ask.ts";
import { readStanding, unresolved, type AllStanding, type Fired, type Standing } from "../node/standing.ts";
import { signedIn } from "./login.ts";
import { panel } from "./panel.ts";
import { poll } from "./visibility.ts";

const everyMs = 15_000;
const openEveryMs = 3_000;

const known = signal<AllStanding | undefined>(undefined);
export const standing: ReadonlySignal<AllStanding | undefined> = known; // undefined: not available

export interface Firing {
  rule: Standing;
  fired: Fired;
}
export const firing = computed<Firing[]>(() => {
  const all = (known.value?.all ?? []).flatMap((rule) => unresolved(rule).map((fired) => ({ rule, fired })));
  return all.sort((a, b) => b.fired.since - a.fired.since);
});

let requests = 0;
let refused = false; // until somebody signs in, or looks again

// Only the answer to the latest request counts. Without an answer the last state stays: the cluster's status
// already says that the node does not respond.
export async function lookAtStanding(stopped?: AbortSignal): Promise<void> {
  const mine = ++requests;
  const { response, json } = await getJson("../standing", { stopped });
  if (mine !== requests || !response) return;
  refused = response.status >= 400 && response.status < 500;
  if (response.ok || refused) known.value = refused ? undefined : readStanding(json);
}

export function watchStanding(): void {
  poll({
    ask: lookAtStanding,
    pauseMs: () => (refused ? Infinity : panel.value === "standing" ? openEveryMs : everyMs),
    restartOn: () => [missingAccess.value, signedIn.value, panel.value],
  });
}
