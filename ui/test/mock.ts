// A node that answers as a test tells it to: it serves the built page as the real one does, finds
// what it `holds`, or hands the call to the test, and keeps what was asked.

import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { readFile } from "node:fs/promises";
import type { AddressInfo } from "node:net";
import { extname, join, normalize } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { Agents } from "./agents.ts";
import { holdBack, type Delays } from "./delays.ts";
import { Documents } from "./documents.ts";
import { Tokens } from "./tokens.ts";

export const policy =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " +
  "connect-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'";

const types: Record<string, string> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
};

// Real rows differ in height, so the list's estimates are often wrong. The mock makes some rows as tall as those with a
// stack trace. It does this in the style sheet, so that tests can still compare the text of their lines.
const mixedHeights = '.one[data-key$="4"] { padding-bottom: 22px; } .one[data-key$="9"] { padding-bottom: 40px; }';

export type Answer = (
  p: URLSearchParams,
  res: ServerResponse,
  req: IncomingMessage,
) => void | Promise<void>;

export interface Line {
  ulid?: string;
  time?: string;
  topic?: string;
  line?: string;
  line_base64?: string;
  continuation?: boolean;
  labels?: Record<string, string>;
  fields?: { level: string };
  format_fields?: Record<string, string>;
}

type Stored = Line & { ulid: string; time: string };

let made = 0;
function stored(r: Line): Stored {
  const ulid = "01JD" + String(made++).padStart(22, "0");
  return { ulid, time: "2026-11-21T03:04:05.678Z", topic: "web", ...r };
}
export function ndjson(r: Line): string {
  return JSON.stringify(stored(r)) + "\n";
}

// As a node would find them, but for conditions: by text, time, order and limit.
function found(lines: readonly Stored[], p: URLSearchParams): Stored[] {
  const q = p.get("q") ?? "";
  const pattern = p.has("regex") ? q : q.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  const matches = expression(pattern, p.has("i") ? "i" : "");
  const [from, to] = [bound(p.get("from")), bound(p.get("to"))];
  const all = lines.filter(
    (l) =>
      (from === "" || keyFor(l, from) >= from) &&
      (to === "" || keyFor(l, to) <= to) &&
      matches.test(l.line ?? "") !== p.has("invert"),
  );
  if (p.get("order") === "desc") all.reverse();
  return all.slice(0, Number(p.get("limit") ?? Infinity));
}

// What RE2 alone knows finds nothing here.
function expression(pattern: string, flags: string): RegExp {
  try {
    return new RegExp(pattern, flags);
  } catch {
    return /(?!)/;
  }
}

// A ULID or a time; a duration and "now" bound nothing here.
function bound(text: string | null): string {
  return text && /^(01JD|\d{4}-)/.test(text) ? text : "";
}
function keyFor(l: Stored, bound: string): string {
  return bound.startsWith("01JD") ? l.ulid : l.time;
}

// What a node says of a search that is one plain text.
export function plainText(text: string, exactCase = false): object {
  const term = { kind: "text", negated: false, text, inverted: `-${text}`, label: text, offers: [] };
  return { text, terms: [term], params: [["q", text], ...(exactCase ? [] : [["i", "fold"]])], marks: [{ text }], offers: [] };
}

export class Mock {
  asked: { path: string; params: URLSearchParams }[] = [];
  private readonly events = new EventEmitter();
  private lines: Stored[] = [];
  query: Answer = async (p, res) => {
    ok(res);
    const all = found(this.lines, p);
    for (let i = 0; i < all.length; i += 1000)
      await write(res, all.slice(i, i + 1000).map((l) => JSON.stringify(l) + "\n").join(""));
    res.end();
  };
  // Sorts by the number at the start of a logfmt value, and ignores its unit.
  sorted: Answer = (p, res) => {
    const [field, direction] = p.get("sort")!.split(":");
    const valueOf = (l: Line) => new RegExp(`\\b${field}=(\\S+)`).exec(l.line ?? "")?.[1];
    const amount = (l: Line) => parseFloat(valueOf(l)!);
    const matches = found(this.lines, new URLSearchParams([...p].filter(([name]) => name !== "limit")));
    const withField = matches.filter(valueOf);
    const lines = withField.filter((l) => !Number.isNaN(amount(l))).sort((a, b) => (direction === "asc" ? 1 : -1) * (amount(a) - amount(b)));
    const leftOut = { without_field: matches.length - withField.length, other_kinds: withField.length - lines.length };
    const summary = { coverage: "full", missing: [], sorted: { field, kind: "number", matches: matches.length, lines: lines.length, ...leftOut } };
    ok(res).end([...lines.slice(0, Number(p.get("limit") ?? 20)), summary].map((j) => JSON.stringify(j) + "\n").join(""));
  };
  histogram: Answer = (p, res) => {
    const total = found(this.lines, p).length;
    json(res, { from_ms: 0, width_ms: 1, total, counts: [total], answer: { coverage: "full" } });
  };
  fields: Answer = (_p, res) => json(res, { fields: [], sample: { lines: 0, of: 1000 } });
  calc: Answer = (_p, res) => json(res, { functions: [{}], rows: [] });
  reasons: { code: string; text: string }[] = []; // why nothing is found
  patterns: Answer = (_p, res) => json(res, { patterns: [], distinct: 0 });
  changes: Answer = (_p, res) => json(res, { findings: [], history: "too_little" });
  stream: Answer = (_p, res) => void ok(res).flushHeaders();
  status: unknown = { members: { alive: 1 }, store: { consuming: true }, attention: [] };
  labels: Record<string, string[]> = { host: ["web1"], source: ["/var/log/syslog"] };
  readonly parsed = new Map<string, object>(); // by typed text; any other is taken as plain text
  knowsSearch = true; // false: it ignores the parameter, as released versions do
  padsRows = true; // A test that counts how many rows fit on the screen must turn off the mixed heights.
  readonly others = new Map<string, Answer>(); // by path
  readonly tokens = new Tokens();
  readonly documents = new Documents();
  readonly agents = new Agents(this.documents);
  private readonly server = createServer((req, res) => {
    holdBack(req.socket, this.delays.next(req.method!, req.url!));
    this.serve(req, res).catch((e: unknown) => {
      if (e !== req.errored) throw e; // a page may close while it is sending a request
    });
  });

  constructor(private readonly delays: Delays) {}

  holds(...lines: Line[]): void {
    this.lines.push(...lines.map(stored));
  }
  // The parameters of what was asked last, or before that.
  last(route = "query", before = 0): URLSearchParams {
    return this.asked.filter((a) => a.path === `/store/${route}`).at(-1 - before)!.params;
  }
  // Waits until the last query has these values. The page shows a change before its request arrives.
  async receives(parameter: string, ...values: string[]): Promise<void> {
    const signal = AbortSignal.timeout(20_000);
    const sent = () => this.asked.filter((a) => a.path === "/store/query").at(-1)?.params.getAll(parameter);
    while (!signal.aborted && !isDeepStrictEqual(sent(), values)) await once(this.events, "asked", { signal }).catch(() => {});
    assert.deepEqual(sent(), values);
  }

  async start(): Promise<string> {
    await new Promise<void>((done) => this.server.listen(0, "127.0.0.1", done));
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}/ui/`;
  }

  stop(): Promise<void> {
    const closed = new Promise<void>((done) => this.server.close(() => done()));
    this.server.closeAllConnections();
    return closed;
  }

  private async serve(req: IncomingMessage, res: ServerResponse): Promise<void> {
    const url = new URL(req.url!, "http://node");
    if (url.pathname.startsWith("/ui/"))
      return this.page(url.pathname.slice(4) || "index.html", res);
    if (!this.tokens.admit(url.pathname, req, res)) return;
    if (this.others.has(url.pathname)) return this.others.get(url.pathname)!(url.searchParams, res, req);
    if (url.pathname === "/-/status") return json(res, this.status);
    if (url.pathname === "/standing") return json(res, this.documents.standing());
    if (/^\/agents(\/|$)/.test(url.pathname)) return this.agents.answer(url.pathname, url, req, res);
    if (url.pathname === "/documents/_reach") return this.agents.reach(req, res);
    if (url.pathname.startsWith("/documents/")) return this.documents.answer(url.pathname, req, res);
    if (url.pathname === "/store/labels") {
      const label = url.searchParams.get("label");
      const values = (this.labels[label ?? ""] ?? []).map((value) => ({ value }));
      return json(res, { name: label, values });
    }
    if (url.pathname === "/store/changes") return this.changes(url.searchParams, res.setHeader("X-Oklog-Search", "1"), req);
    if (url.pathname === "/store/why") return json(res.setHeader("X-Oklog-Search", "1"), { reasons: this.reasons });
    const typed = url.searchParams.get("search");
    if (url.pathname === "/store/search" && this.knowsSearch)
      return json(res, this.parsed.get(typed!) ?? plainText(typed ?? "", url.searchParams.has("case")));
    if (typed !== null && this.knowsSearch) res.setHeader("X-Oklog-Search", "1");
    this.asked.push({ path: url.pathname, params: url.searchParams });
    this.events.emit("asked");
    const conditions = url.searchParams.getAll("where").length;
    if (conditions > 0) res.setHeader("X-Oklog-Where", String(conditions));
    if (url.pathname === "/store/query") return void (await this.query(url.searchParams, res, req));
    if (url.pathname === "/store/sorted") return void (await this.sorted(url.searchParams, res, req));
    if (url.pathname === "/store/histogram")
      return void (await this.histogram(url.searchParams, res, req));
    if (url.pathname === "/store/fields") return void (await this.fields(url.searchParams, res, req));
    if (url.pathname === "/store/stream")
      return void (await this.stream(url.searchParams, res, req));
    if (url.pathname === "/store/calc") return void (await this.calc(url.searchParams, res, req));
    if (url.pathname === "/store/patterns") return void (await this.patterns(url.searchParams, res, req));
    res.writeHead(404).end();
  }

  private async page(name: string, res: ServerResponse): Promise<void> {
    try {
      const bytes = await readFile(join(process.env.OKLOG_UI!, "dist", normalize("/" + name)));
      res.writeHead(200, {
        "Content-Type": types[extname(name)] ?? "application/octet-stream",
        "Content-Security-Policy": policy,
        "X-Content-Type-Options": "nosniff",
      });
      res.end(extname(name) === ".css" && this.padsRows ? bytes.toString() + mixedHeights : bytes);
    } catch {
      res.writeHead(404).end();
    }
  }
}

export function json(res: ServerResponse, value: unknown): void {
  res.writeHead(200, { "Content-Type": "application/json" }).end(JSON.stringify(value));
}

// The head of an answer; an end() in order has the summary as its last line, as the node's has.
export function ok(res: ServerResponse, coverage = "full"): ServerResponse {
  const end = res.end.bind(res) as (text: string) => ServerResponse;
  const summary = JSON.stringify({ coverage: coverage || "full", missing: [] }) + "\n";
  const inOrder = (text = "") => end(text.includes('{"coverage"') ? text : text + summary);
  res.end = inOrder as typeof res.end;
  return begin(res, coverage);
}

// One whose end() is a cut that a proxy has made orderly.
export function begin(res: ServerResponse, coverage = "full"): ServerResponse {
  return res.writeHead(200, {
    "Content-Type": "application/x-ndjson",
    ...(coverage && { "X-Oklog-Coverage": coverage }),
  });
}

// Writes as fast as the reader takes it.
export async function write(res: ServerResponse, text: string): Promise<void> {
  if (!res.write(text)) {
    await new Promise<void>((done) => {
      const go = () => {
        res.off("drain", go);
        res.off("close", go);
        done();
      };
      res.on("drain", go);
      res.on("close", go);
    });
  }
}
