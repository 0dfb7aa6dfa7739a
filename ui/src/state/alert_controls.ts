// Mutes, pauses and tests alert rules with the same requests as `oklog alert`, and thus with the same permissions.

import { useEffect } from "preact/hooks";
import { sendChange, type SaveResult } from "../node/documents.ts";
import { list, text } from "../node/json.ts";
import type { DocumentVersion } from "../node/standing.ts";
import { alertParams, type LinkedAlert } from "../standing/link.ts";
import { toUrlParams } from "../search/params.ts";
import { t } from "../words/words.ts";
import { saveStanding, withAdminToken } from "./changes.ts";
import { currentAddress, panel, replaceAddress } from "./navigation.ts";
import { showAddress } from "./page.ts";
import { lookAtStanding, standing, standingRefused } from "./standing.ts";
import { poll } from "./visibility.ts";

type RuleDocument = DocumentVersion["document"];

const cardPollMs = 5000;
const testTimeoutMs = 180_000; // Each receiver may take a minute to respond.

// If someone has changed the rule in the meantime, for example by muting another value, the edit is applied to their
// version.
async function amend(seen: DocumentVersion, edit: (document: RuleDocument) => object): Promise<SaveResult> {
  const save = (rule: DocumentVersion) => saveStanding({ ...rule, document: { ...rule.document, ...edit(rule.document) } }, rule.version);
  const result = await save(seen);
  return result.kind === "conflict" && result.other ? save(result.other) : result;
}

// An older node would ignore a mute, and would never end a pause.
function amendWithEnd(seen: DocumentVersion, edit: (document: RuleDocument) => object): Promise<SaveResult> {
  if (standing.value?.supportsControls) return amend(seen, edit);
  return Promise.resolve({ kind: "refused", why: { text: t("This node runs an older version that does not support mutes or timed pauses.") } });
}

const mutesExcept = (document: RuleDocument, values: readonly string[]) => list(document, "mutes").filter((m) => !values.includes(text(m, "only")));

// An empty `value` mutes the whole rule. The node converts `duration` to a time, so the browser's clock does not matter.
export function mute(seen: DocumentVersion, value: string, duration: string): Promise<SaveResult> {
  return amendWithEnd(seen, (document) => ({ mutes: [...mutesExcept(document, [value]), { only: value || undefined, until: duration }] }));
}

export function unmute(seen: DocumentVersion, values: readonly string[]): Promise<SaveResult> {
  return amend(seen, (document) => ({ mutes: mutesExcept(document, values) }));
}

// Without a duration, the pause lasts until the rule is resumed.
export function pause(seen: DocumentVersion, duration?: string): Promise<SaveResult> {
  return (duration ? amendWithEnd : amend)(seen, () => ({ paused: true, paused_until: duration }));
}

export function resume(seen: DocumentVersion): Promise<SaveResult> {
  return amend(seen, () => ({ paused: false, paused_until: undefined }));
}

export interface Delivery {
  receiver: string;
  error: string; // This is empty if the receiver accepted the notification.
}

export function sendTest({ name, document }: DocumentVersion, report: (deliveries: Delivery[]) => void): Promise<SaveResult> {
  const url = `../standing/alert/_test?name=${encodeURIComponent(name)}`;
  const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(document), signal: AbortSignal.timeout(testTimeoutMs) };
  const read = (json: unknown) => void report(list(json, "told").map((one) => ({ receiver: text(one, "to"), error: text(one, "error") })));
  return withAdminToken((token) => sendChange(url, request, token, read));
}

// Polls the status of the alerts more often while the component is shown. The alerts panel does its own polling.
export function useCurrentStanding(): void {
  useEffect(() => {
    const pauseMs = () => (standingRefused.value || panel.value === "standing" ? Infinity : cardPollMs);
    return poll({ ask: lookAtStanding, pauseMs, restartOn: () => [standingRefused.value, panel.value === "standing"] });
  }, []);
}

// Adds the alert to a link that did not name it. The history entry is replaced, so that Back still leaves the page.
export function nameAlertInAddress(alert: LinkedAlert): void {
  replaceAddress(`${currentAddress()}&${toUrlParams(alertParams(alert)).toString()}`);
  showAddress();
}
