// Sends requests to a node. If a request is rejected because it needs a token, it is retried after the user has
// signed in, so the caller does not have to handle authentication.

import { signal, type ReadonlySignal } from "@preact/signals";
import { sleep, until } from "../base/wait.ts";
import { text } from "../words/words.ts";
import { lackOf, type Lack } from "./login.ts";
import { fetchInSession } from "./session.ts";

const lacking = signal<Lack | undefined>(undefined);
export const missingAccess: ReadonlySignal<Lack | undefined> = lacking; // The reason why requests are blocked.

let signIns = 0;

export function markSignedIn(): void {
  signIns++;
  lacking.value = undefined;
}

// An older node ignores unknown parameters, so it would silently run a different query.
export const olderNode = {
  where: text("This node runs an older version that does not support conditions."),
  search: text("This node runs an older version that does not support this search."),
  sort: text("This node runs an older version that does not support sorting by a field."),
};

export const refusedAsOlder = (reason: string): Response => new Response(reason, { status: 400, headers: { "X-Oklog-Refusal": "older_node" } });

// Fetches a URL, but returns an error response if the node ignored `search`, because the result would be unfiltered.
async function fetchChecked(url: string, init: RequestInit): Promise<Response> {
  const response = await fetchInSession(url, init);
  if (response.status === 404 && url.includes("/store/sorted?")) return refusedAsOlder(olderNode.sort);
  const hasSearch = /\/store\/(?!search\?)\w+\?(.*&)?search=/.test(url);
  if (!response.ok || !hasSearch || response.headers.has("X-Oklog-Search")) return response;
  void response.body?.cancel().catch(() => {});
  return refusedAsOlder(olderNode.search);
}

export async function askNode(url: string, init: RequestInit): Promise<Response> {
  for (;;) {
    const response = await askOnce(url, init);
    if (!lackOf(response)) return response;
    await untilSignedIn(init.signal);
    init.signal?.throwIfAborted();
  }
}

// Sends one request without waiting for the user to sign in. Use this function if the caller handles retries.
export async function askOnce(url: string, init: RequestInit): Promise<Response> {
  const before = signIns;
  const response = await fetchChecked(url, init);
  const lacks = lackOf(response);
  // The user may have signed in while the request was in flight.
  if (lacks && before === signIns) lacking.value = lacks;
  return response;
}

export function untilSignedIn(stopped?: AbortSignal | null): Promise<void> {
  return until(() => !lacking.value, stopped);
}

interface GetOptions {
  stopped?: AbortSignal;
  timeoutMs?: number;
  post?: object; // A query that is too long for a URL. It is sent as a JSON body.
  fetcher?: typeof askOnce; // The default fetcher never prompts the user for a token.
}

// `json` is set if the request succeeded. `response` is undefined if no valid response arrived in time.
export async function getJson(url: string, options: GetOptions = {}): Promise<{ response?: Response; json?: unknown }> {
  const { stopped, timeoutMs = 10_000, post, fetcher = fetchChecked } = options;
  const how = post && { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(post) };
  const request = new AbortController();
  void sleep(timeoutMs, stopped).then(() => request.abort());
  try {
    const response = await fetcher(url, { ...how, signal: request.signal, cache: "no-store" });
    return { response, json: response.ok ? await response.json() : undefined };
  } catch {
    return {};
  }
}
