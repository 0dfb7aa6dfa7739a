// Reads and writes the cluster's documents. Each write includes the version that its author last saw, so that it
// cannot silently overwrite another user's change.

import { signal } from "@preact/signals";
import { askOnce, getJson } from "./ask.ts";
import { asText, entries, list, parseJson, part, text, time } from "./json.ts";
import { lackOf, whoAsks } from "./login.ts";
import { fetchInSession } from "./session.ts";
import type { Notice } from "./said.ts";
import { readDocumentVersion, type DocumentKind, type DocumentVersion, type Kind } from "./standing.ts";

export type SaveResult<K extends DocumentKind = Kind> =
  | { kind: "done"; is?: DocumentVersion<K> } // `is` holds the new version, unless the document was deleted.
  | { kind: "conflict"; other?: DocumentVersion<K> } // `other` is the current version, unless it was deleted.
  | { kind: "token"; shown: boolean } // An admin token is required. `shown` is true if another token was sent.
  | { kind: "refused"; why?: Notice }; // `why` is undefined if the node is unreachable.

// An entry in a document's recent version history.
export interface Past<K extends DocumentKind> {
  is?: DocumentVersion<K>; // Undefined if this version deleted the document.
  version: string;
  before: string; // The version that this one replaced.
  author: string;
  written: number; // ms
  overruled: boolean; // True if this version was written during a network partition and another version won.
}

const timeoutMs = 20_000;
const problemJson = "application/problem+json";
const address = (kind: DocumentKind, name = "") =>
  `../documents/${kind}${name && `/${encodeURIComponent(name)}`}`;

// Returns undefined if the node did not respond.
export async function readDocuments<K extends DocumentKind>(kind: K): Promise<DocumentVersion<K>[] | undefined> {
  const { json } = await getJson(address(kind), { timeoutMs });
  return json ? list(json, "documents").flatMap((d) => readDocumentVersion(kind, d) ?? []) : undefined;
}

// Returns undefined if the node did not respond or the user must sign in first.
export async function readDocument<K extends DocumentKind>(
  kind: K,
  name: string,
  stopped: AbortSignal,
): Promise<DocumentVersion<K> | "missing" | undefined> {
  const { response, json } = await getJson(address(kind, name), { timeoutMs, stopped, fetcher: askOnce });
  return response?.status === 404 || response?.status === 400 ? "missing" : readDocumentVersion(kind, json);
}

// Returns the document's recent versions, newest first.
export async function readHistory<K extends DocumentKind>(kind: K, name: string): Promise<Past<K>[]> {
  const { json } = await getJson(`${address(kind, name)}?history=1`, { timeoutMs });
  return list(json, "versions").map((v) => ({
    is: readDocumentVersion(kind, { name, ...(v as object) }),
    version: text(v, "version"), before: text(v, "before"), author: text(v, "author"),
    written: time(v, "written"), overruled: part(v, "overruled") === true,
  }));
}

// Saves a document. `seen` is the version to replace, or empty if the document must not exist yet.
export function writeDocument<K extends DocumentKind>(
  { kind, name, document }: Pick<DocumentVersion<K>, "kind" | "name" | "document">,
  seen: string,
  token: string | undefined,
): Promise<SaveResult<K>> {
  const before: Record<string, string> = seen ? { "If-Match": seen } : { "If-None-Match": "*" };
  const headers = { ...before, "Content-Type": "application/json" };
  const how = { method: "PUT", headers, body: JSON.stringify(document) };
  return sendChange(address(kind, name), how, token, (j) => readDocumentVersion(kind, j));
}

export function removeDocument<K extends DocumentKind>(
  { kind, name, version }: Pick<DocumentVersion<K>, "kind" | "name" | "version">,
  token: string | undefined,
): Promise<SaveResult<K>> {
  const how = { method: "DELETE", headers: { "If-Match": version } };
  return sendChange(address(kind, name), how, token, (j) => readDocumentVersion(kind, j));
}

// Holds the node's warning about the latest change, if there was one. Each change sets a new object.
export const changeWarning = signal({ sentence: "" });

// Pass undefined as `token` if the change never needs an admin token. `read` extracts the document from a response.
export async function sendChange<K extends DocumentKind = Kind>(
  url: string,
  how: RequestInit & { headers: Record<string, string> },
  token: string | undefined,
  read: (answer: unknown) => DocumentVersion<K> | undefined = () => undefined,
): Promise<SaveResult<K>> {
  try {
    const headers = { ...how.headers, Accept: `${problemJson}, */*`, ...(token && { Authorization: `Bearer ${token}` }) };
    const response = await fetchInSession(url, { ...how, headers, signal: how.signal ?? AbortSignal.timeout(timeoutMs), cache: "no-store" });
    if (response.ok) changeWarning.value = { sentence: response.headers.get("X-Oklog-Warning") ?? "" };
    if (response.ok) return { kind: "done", is: read(parseJson(await response.text())) };
    if (token !== undefined && lackOf(response)) return { kind: "token", shown: token !== "" };
    // The cookie for a token is read-only, so writes need a token. A 403 with a problem+json body rejects the
    // document itself, not the credentials.
    const forbidden = response.status === 403 && response.headers.get("Content-Type") !== problemJson;
    if (forbidden && token === "" && (await whoAsks())) return { kind: "token", shown: false };
    const said = await response.text();
    if (response.status === 409) return { kind: "conflict", other: read(parseJson(said)) };
    if (response.status === 404 && how.method === "DELETE") return { kind: "done" }; // It was already deleted.
    return { kind: "refused", why: readRefusal(response, said) };
  } catch {
    return { kind: "refused" };
  }
}

// Parses an error response. Only some errors have a code, and older nodes never send one.
export function readRefusal({ headers, status }: Response, body: string): Notice {
  const problem = headers.get("Content-Type") === problemJson ? parseJson(body) : undefined;
  const inHeader = new URLSearchParams(headers.get("X-Oklog-Refusal-Values") ?? "");
  const values = Object.fromEntries([...inHeader, ...entries(problem, "values").map(([name, value]) => [name, asText(value)] as const)]);
  const sentence = (text(problem, "detail") || body).trim().slice(0, 2000) || `HTTP ${status}`;
  return { text: sentence, code: headers.get("X-Oklog-Refusal") ?? undefined, values };
}
