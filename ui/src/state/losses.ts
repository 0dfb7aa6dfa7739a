// Dismisses entries of the loss log.

import type { SaveResult } from "../node/documents.ts";
import { sendDismissal, type Dismissal } from "../node/losses.ts";
import { withAdminToken } from "./changes.ts";
import { askStatus } from "./cluster.ts";

export function dismissLosses(which: Dismissal): Promise<SaveResult> {
  return withAdminToken((token) => sendDismissal(which, token), () => askStatus(new AbortController().signal));
}
