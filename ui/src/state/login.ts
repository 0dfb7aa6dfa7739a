// Tracks who is signed in. The UI stores the user's name because it cannot read the session cookie.

import { effect, signal, type ReadonlySignal } from "@preact/signals";
import { attempt, stored } from "../base/stored.ts";
import { listen } from "../base/wait.ts";
import { markSignedIn, missingAccess } from "../node/ask.ts";
import { leave, showToken, whoAsks, type Guest } from "../node/login.ts";
import { endSession, hasSession, offersSignOn, renewSession, renewSessionIfDue, sessionExpiry, sessionName } from "../node/session.ts";
import { restoreLink } from "./navigation.ts";

const name = stored("oklog.guest", String, String);
export const signedIn: ReadonlySignal<string> = name; // Empty unless a user signed in with a token.
// Changes need a token, because the cookie is read-only. The last token that a node accepted is kept only in memory.
export const adminToken = signal("");

const signedOutKey = "oklog.signed-out"; // Other tabs reload when this changes.
const linkKey = "oklog.link";
const linkCharsMax = 2000; // A node cannot fit a longer link into its cookie, so the tab keeps it instead.
const savedLinkMarker = "#signed-in";

// Another tab may have begun a session that this one does not know about.
const mayHaveSession = async (): Promise<boolean> => hasSession() || offersSignOn();

// Returns "" on success, or an untranslated error message.
export async function signIn(token: string): Promise<string> {
  const guest = await showToken(token.trim());
  if (typeof guest === "string") return guest;
  if (await mayHaveSession()) void endSession(); // Otherwise, changes would still be made as the previous user.
  name.value = guest.name;
  adminToken.value = ["admin", "alert"].includes(guest.may) ? token.trim() : "";
  markSignedIn();
  return "";
}

// Signs out and reloads the page, so that no lines stay on screen or in memory. Returns false if the request failed.
export async function signOut(): Promise<boolean> {
  const hadSession = await mayHaveSession();
  if (hadSession && !(await endSession())) return false;
  if (!(await leave())) return false;
  name.value = "";
  if (hadSession) attempt(() => localStorage.setItem(signedOutKey, String(Date.now())));
  location.reload();
  return true;
}

// Checks whether the user has signed in from another window.
export async function checkSignedInElsewhere(): Promise<void> {
  if (document.visibilityState !== "visible" || missingAccess.value !== "token") return;
  const guest = await whoAsks();
  adoptSession(guest);
  if (guest && guest.may !== "watch") markSignedIn();
}

function adoptSession(guest: Guest | undefined): void {
  if (!guest?.session) return;
  sessionName.value = guest.name;
  void renewSession();
}

// Leaves for the identity provider, which sends the user back to the current address.
export function beginSignOn(): void {
  const link = location.search + location.hash;
  const isLong = link.length > linkCharsMax;
  if (isLong) attempt(() => sessionStorage.setItem(linkKey, link));
  location.assign(`../-/signin?to=${encodeURIComponent(isLong ? savedLinkMarker : link)}`);
}

// Finds out whether there is a single sign-on session, and keeps it alive. Call this before reading the address.
export function keepSession(): void {
  if (location.hash === savedLinkMarker) restoreLink(attempt(() => sessionStorage.getItem(linkKey)) ?? "");
  void whoAsks().then(adoptSession);
  setInterval(renewSessionIfDue, 1000);
  listen(window, "storage", (e) => void ((e as StorageEvent).key === signedOutKey && location.reload()));
  // Requests that failed while the provider was down are retried as soon as a renewal succeeds.
  effect(() => {
    if (!sessionExpiry.value) return;
    name.value = "";
    if (missingAccess.peek() === "token") markSignedIn();
  });
}
