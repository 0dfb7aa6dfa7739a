// Signs in to a node that has an access file. The node exchanges a token for a read-only session cookie. The web UI
// never saves the token and cannot read the cookie.

import { list, part, text, texts } from "./json.ts";
import { fetchInSession } from "./session.ts";

export interface Guest {
  name: string; // The name of the access file entry or of the user.
  may: string; // watch, read, alert, admin
  topics: readonly string[] | "*";
  session?: true; // Set if the user signed in with single sign-on, rather than with a token or through a proxy.
}

export type Lack = "token" | "right"; // Either the user has no valid "token", or the token lacks a permission ("right").

// Returns undefined unless the node itself denied access, because signing in does not help if a proxy denied it.
export function lackOf(response: Response): Lack | undefined {
  if (response.status === 401) {
    const wants = response.headers.get("WWW-Authenticate") ?? "";
    return wants.includes('realm="oklog"') ? "token" : undefined;
  }
  if (response.status !== 403) return undefined;
  return refusalCode(response).startsWith("needs_") ? "right" : undefined;
}

// Returns a code from src/node/access/refusals.h, or "".
const refusalCode = (response: Response) => response.headers.get("X-Oklog-Refusal") ?? "";

// Returns the current user, or undefined if the node requires no token or the user is not signed in.
export async function whoAsks(): Promise<Guest | undefined> {
  try {
    const response = await fetchInSession("../-/login", { cache: "no-store" });
    return response.ok ? readGuest(await response.json()) : undefined;
  } catch {
    return undefined;
  }
}

export function readGuest(j: unknown): Guest | undefined {
  if (part(j, "needs_token") !== true) return undefined;
  const topics = part(j, "topics") === "*" || list(j, "topics").length === 0 ? "*" : texts(j, "topics");
  return { name: text(j, "name"), may: text(j, "may"), topics, ...(part(j, "session") === true && { session: true }) };
}

// Signs in and returns the token's owner. On failure, returns an error message to translate with t().
export async function showToken(token: string): Promise<Guest | string> {
  if (!/^[\x21-\x7e]+$/.test(token)) return notWhole; // HTTP headers cannot contain other characters.
  let response: Response;
  try {
    const headers = { Authorization: `Bearer ${token}` };
    response = await fetch("../-/login", { method: "POST", headers, cache: "no-store" });
  } catch {
    return "Cannot connect to the node. Check that it is running.";
  }
  if (!response.ok) return whyNot(response.status, refusalCode(response));
  const guest = readGuest(await response.json());
  if (guest?.may === "watch") return "This token can view the cluster status, but not lines.";
  const kept = await whoAsks();
  return guest && kept?.name === guest.name ? guest : "The browser did not keep the session. Allow cookies for this page.";
}

const notWhole = "This token is incomplete. Copy all of it, starting with “oklog_”.";

export function whyNot(status: number, code: string): string {
  if (status === 429) return "Too many failed attempts. Try again in a minute.";
  if (code === "needs_group") return "None of your groups has access here.";
  if (code === "needs_groups_claim") return "Your token lists no groups. Ask an admin to check -oidc.groups-claim.";
  if (code === "needs_fewer_groups") return "Your identity provider left your groups out of the token, because there are too many.";
  if (status === 403) return "This token can send lines, but cannot read them.";
  if (status === 401 && code === "token_expired") return "This token has expired. Ask for a new one.";
  if (status === 401 && code === "token_malformed") return notWhole;
  if (status === 401) return "Unknown token. It may have been replaced.";
  return "The node cannot check tokens at the moment. Try again.";
}

// Signs out, and returns true if the session cookie was removed.
export async function leave(): Promise<boolean> {
  try {
    return (await fetch("../-/logout", { method: "POST", cache: "no-store" })).ok;
  } catch {
    return false;
  }
}
