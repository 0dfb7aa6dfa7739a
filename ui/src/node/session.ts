// Keeps a single sign-on session alive. The session is in cookies that scripts cannot read, and all tabs share it.
// The provider may accept each refresh token only once, so only one tab at a time requests a renewal.

import { signal } from "@preact/signals";
import { attempt } from "../base/stored.ts";
import { sleep } from "../base/wait.ts";
import { part, text } from "./json.ts";

export const sessionName = signal(""); // Empty unless the user signed in with single sign-on.
export const sessionExpiry = signal(0); // Changes whenever the session has been renewed.
export const sessionProblem = signal(""); // The node's reason why the last renewal failed, in English.

const csrfHeader = { "X-Oklog-Csrf": "1" };
const retryMs = 5000; // This doubles after each failed renewal.
const retryMsMax = 60_000;
const patienceMs = 2000; // Other requests wait this long for a renewal.
const requestMs = 60_000;
const checkMs = 3000;
const renewalMs = 30_000; // A node may wait this long for the provider.
const unfinishedKey = "oklog.renewing";

let renewAt = Infinity;
let renewing: Promise<void> | undefined;
let renewingSince = 0;
let failures = 0;
let endings = 0; // Counts the calls of endSession().

// With `keepalive`, the browser saves the new cookies even if this tab is closed or reloaded meanwhile.
function post(route: string): Promise<Response> {
  return fetch(`../-/signin/${route}`, { method: "POST", headers: csrfHeader, keepalive: true, signal: AbortSignal.timeout(requestMs) });
}

async function postRenewal(): Promise<Response> {
  const send = async () => {
    // Closing a tab releases its lock, so a request that it left unfinished is given time to complete.
    const leftMs = Number(attempt(() => localStorage.getItem(unfinishedKey))) - Date.now();
    if (leftMs > 0) await sleep(Math.min(leftMs, renewalMs), null);
    attempt(() => localStorage.setItem(unfinishedKey, String(Date.now() + (Date.now() >= renewAt ? renewalMs : checkMs))));
    const response = await post("renew");
    attempt(() => localStorage.removeItem(unfinishedKey));
    return response;
  };
  return navigator.locks ? await navigator.locks.request("oklog.session", send) : send();
}

async function requestRenewal(): Promise<void> {
  const endingsBefore = endings;
  renewingSince = Date.now();
  const response = await postRenewal().catch(() => undefined);
  const body = (await response?.text().catch(() => "")) ?? "";
  if (endings !== endingsBefore) return;
  renewAt = Date.now() + Math.min(retryMs * 2 ** failures++, retryMsMax);
  if (response?.ok && body.startsWith("{")) {
    const session: unknown = JSON.parse(body);
    renewAt = Date.now() + Number(part(session, "renew_in_ms"));
    failures = 0;
    sessionProblem.value = "";
    sessionName.value = text(session, "name");
    sessionExpiry.value = Number(part(session, "expires"));
  } else if (response?.headers.get("X-Oklog-Refusal") === "session_ended") {
    renewAt = Infinity;
    sessionName.value = "";
    if (response.status === 403) sessionProblem.value = body;
  } else if (response?.status === 503 && !body.startsWith("<")) sessionProblem.value = body;
}

// Renews the session if that is due, and otherwise only updates this tab's knowledge of it.
export function renewSession(): Promise<void> {
  return (renewing ??= requestRenewal().finally(() => (renewing = undefined)));
}

// This is also true while a session cannot be renewed because the provider is down.
export const hasSession = (): boolean => renewAt !== Infinity || sessionName.peek() !== "";

// Call this often. It compares with the clock because timers do not advance while a laptop sleeps.
export function renewSessionIfDue(): void {
  if (Date.now() >= renewAt) void renewSession();
}

// Returns true if the node has ended the session. This does not wait for a renewal that is in progress, because nodes also
// reject the cookies that such a renewal sets.
export async function endSession(): Promise<boolean> {
  if (!(await post("end").catch(() => undefined))?.ok) return false;
  endings++;
  failures = 0;
  sessionProblem.value = "";
  renewAt = Infinity;
  sessionName.value = "";
  return true;
}

// Works like fetch(), but renews an expired session and then repeats the request. Headers must be a plain object.
// If the provider is slow, a read fails, so that the token form appears. The web UI repeats it once the session is renewed.
export async function fetchInSession(url: string, init: RequestInit): Promise<Response> {
  const send = () => fetch(url, sessionName.peek() ? { ...init, headers: { ...(init.headers as object), ...csrfHeader } } : init);
  const response = await send();
  // The header is missing if this tab has not learned about the session yet.
  if (!["session_expired", "page_needs_header"].includes(response.headers.get("X-Oklog-Refusal") ?? "")) return response;
  const renewal = renewSession();
  const isChange = (init.method ?? "GET") !== "GET" && !url.includes("/store/");
  await (isChange ? renewal : Promise.race([renewal, sleep(Math.max(0, renewingSince + patienceMs - Date.now()), null)]));
  const expiry = sessionExpiry.peek();
  const second = await send();
  return second.status === 401 && sessionExpiry.peek() !== expiry ? send() : second;
}

export async function offersSignOn(): Promise<boolean> {
  try {
    return part(await (await fetch("../-/signin/settings")).json(), "web") === true;
  } catch {
    return false;
  }
}
