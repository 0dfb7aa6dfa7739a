// Saves changes to documents. If access is restricted, a change uses the token that the user signed in with, or
// prompts for an admin token. The token is kept only in memory, until the tab is closed or reloaded.

import { signal } from "@preact/signals";
import { removeDocument, writeDocument, type SaveResult } from "../node/documents.ts";
import type { DocumentKind, DocumentVersion, Kind } from "../node/standing.ts";
import { t } from "../words/words.ts";
import { adminToken } from "./login.ts";
import { lookAtStanding, standing } from "./standing.ts";

let typed = "";
export const asksToken = signal(false);
export const changes = signal(0); // The number of changes that were made from this tab.

export function typedToken(text: string): void {
  typed = text.trim();
}

// Runs `change` with the admin token. If it succeeds, `look` is called to reload the affected data.
export async function withAdminToken<K extends DocumentKind = Kind>(
  change: (token: string) => Promise<SaveResult<K>>,
  look = lookAtStanding,
): Promise<SaveResult<K>> {
  const token = typed || adminToken.value;
  const whole = /^[\x21-\x7e]*$/.test(token); // HTTP headers cannot contain other characters.
  const done: SaveResult<K> = whole ? await change(token) : { kind: "token", shown: true };
  asksToken.value = done.kind === "token";
  typed = "";
  adminToken.value = done.kind === "token" ? "" : token;
  if (done.kind !== "done") return done;
  await look();
  changes.value++;
  return done;
}

// `replaces` is the version that the user last saw, or empty for a new document.
export function saveStanding(mine: Pick<DocumentVersion, "kind" | "name" | "document">, replaces: string): Promise<SaveResult> {
  // An older node could save the rule without these settings.
  if ((mine.document.during || mine.document.min_lines) && standing.value && !standing.value.supportsHours) {
    const text = t("This node runs an older version that does not support working hours or a minimum number of lines.");
    return Promise.resolve({ kind: "refused", why: { text } });
  }
  return withAdminToken((token) => writeDocument(mine, replaces, token));
}

export function removeStanding(seen: DocumentVersion): Promise<SaveResult> {
  return withAdminToken((token) => removeDocument(seen, token));
}
