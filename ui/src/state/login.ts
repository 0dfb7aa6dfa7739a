// Tracks who is signed in. The UI stores the user's name because it cannot read the session cookie.

import { signal, type ReadonlySignal } from "@preact/signals";
import { stored } from "../base/stored.ts";
import { markSignedIn, missingAccess } from "../node/ask.ts";
import { leave, showToken, whoAsks } from "../node/login.ts";

const name = stored("oklog.guest", String, String);
export const signedIn: ReadonlySignal<string> = name; // Empty if no user is signed in.
// Changes need a token, because the cookie is read-only. The last token that a node accepted is kept only in memory.
export const adminToken = signal("");

// Returns "" on success, or an untranslated error message.
export async function signIn(token: string): Promise<string> {
  const guest = await showToken(token.trim());
  if (typeof guest === "string") return guest;
  name.value = guest.name;
  adminToken.value = ["admin", "alert"].includes(guest.may) ? token.trim() : "";
  markSignedIn();
  return "";
}

// Signs out and reloads the page, so that no lines stay on screen or in memory. Returns false if the request failed.
export async function signOut(): Promise<boolean> {
  if (!(await leave())) return false;
  name.value = "";
  location.reload();
  return true;
}

// Checks whether the user has signed in from another window.
export async function checkSignedInElsewhere(): Promise<void> {
  if (document.visibilityState !== "visible" || missingAccess.value !== "token") return;
  const guest = await whoAsks();
  if (guest && guest.may !== "watch") markSignedIn();
}
