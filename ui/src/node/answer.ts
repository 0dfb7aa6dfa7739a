// One answer of the node, read as it arrives. Pure of the page: it is told where to put what it
// reads. The answer to a search is whole when its last line was the summary: a proxy may make an
// orderly end out of a cut one, and passes on no trailers.

import { text } from "../words/words.ts";
import { askNode, askOnce, olderNode, refusedAsOlder } from "./ask.ts";
import { readRefusal } from "./documents.ts";
import { lackOf } from "./login.ts";
import { parseLine, type Coverage, type LogRecord } from "./record.ts";
import type { Notice } from "./said.ts";

export type Outcome =
  | { kind: "done" }
  | { kind: "stopped" } // by the person
  | Refused
  | { kind: "unreachable" } // no answer began
  | { kind: "broken"; reason: string }; // an answer began and did not end

export interface Refused {
  kind: "refused";
  status: number;
  reason: string; // in the node's words; empty where a proxy has answered in its place
  cause?: Notice; // The reason with its code and values, if the node sent a code.
  waitS: number; // before asking again makes sense
  signIn?: boolean; // it would answer somebody else
}

// What the head of an answer says; times in ms, NaN where it does not say.
export interface Head {
  coverage: Coverage;
  from: number;
  to: number;
  warning?: string; // Set if the search selects topics that the user may not read.
}

export interface Sink {
  // The answer has begun.
  begin(head: Head): void;
  // It has not, for long.
  late?(): void;
  // The node corrects what it said about completeness at the beginning.
  coverage(coverage: Coverage): void;
  // Returns whether the sink wants more records; once it does not, records are only counted.
  records(batch: LogRecord[]): boolean;
  counted(n: number): void;
  malformed(n: number): void;
  // Something came, be it a sign of life.
  heard?(): void;
}

// A sink that appends the records to `found` and ignores everything else.
export function collectInto(found: LogRecord[]): Sink {
  return { begin() {}, coverage() {}, counted() {}, malformed() {}, records: (batch) => found.push(...batch) > 0 };
}

const lineCharsMax = 64 * 1024 * 1024; // of one JSON line; above it the answer is refused as broken
const reasonCharsMax = 2000;
const sliceMs = 10; // work at most so long before the page may draw and react
// An answer says something every 5 s, be it an empty line. Counted, not measured: while the machine
// slept no time has passed for who waits.
export const silence = { tickMs: 5000, ticks: 12 };
const lateMs = 10_000;

type Fetch = (url: string, init: RequestInit) => Promise<Response>;

export async function readAnswer(
  url: string,
  signal: AbortSignal,
  sink: Sink,
  live = false, // it has no end, so no last line
  fetcher: Fetch = live ? askOnce : askNode, // who follows has to ask for what came meanwhile
): Promise<Outcome> {
  let response: Response;
  const late = setTimeout(() => sink.late?.(), lateMs);
  try {
    response = await fetcher(url, { signal, cache: "no-store", credentials: "same-origin" });
  } catch {
    return signal.aborted ? { kind: "stopped" } : { kind: "unreachable" };
  } finally {
    clearTimeout(late);
  }
  try {
    if (response.status !== 200 || !response.body) return await refusalOf(response);
    if (/[?&]where=/.test(url) && !response.headers.has("X-Oklog-Where")) return await refusalOf(refusedAsOlder(olderNode.where));
    sink.begin(headOf(response.headers));
    // Older nodes are silent for as long as a search finds nothing.
    const pulse = live || response.headers.get("X-Oklog-Last-Line") === "summary";
    const feed = new Feed(sink);
    const end = await readBody(response.body.getReader(), signal, feed, pulse);
    if (end.kind !== "done" || live || feed.whole) return end;
    return { kind: "broken", reason: text("The response was cut off.") };
  } catch {
    if (signal.aborted) return { kind: "stopped" };
    return { kind: "broken", reason: text("The connection to the node was lost.") };
  }
}

// How much text the time range of a query holds; the node reads none of it. Undefined if it does not say.
export async function textBytes(url: string, signal: AbortSignal): Promise<number | undefined> {
  try {
    const size = (await askNode(url, { method: "HEAD", signal, cache: "no-store" })).headers.get("X-Oklog-Max-Data-Set-Size");
    return size === null ? undefined : Number(size);
  } catch {
    return undefined;
  }
}

function headOf(headers: Headers): Head {
  const state = (headers.get("X-Oklog-Coverage") ?? "").toLowerCase();
  const time = (name: string) => Date.parse(headers.get(name) ?? "");
  const warning = headers.get("X-Oklog-Warning");
  return { coverage: { state, missing: [] }, from: time("X-Oklog-From"), to: time("X-Oklog-To"), ...(warning && { warning }) };
}

async function refusalOf(response: Response): Promise<Refused> {
  const ofNode = !(response.headers.get("Content-Type") ?? "").includes("html");
  const lacks = lackOf(response);
  const body = (await response.text()).trim().slice(0, reasonCharsMax);
  const cause = readRefusal(response, body);
  return {
    kind: "refused",
    status: response.status,
    reason: ofNode ? body : "",
    ...(cause.code && { cause }),
    waitS: Number(response.headers.get("Retry-After")) || 0,
    ...(lacks && { signIn: true }),
  };
}

// Not by a timer: a page in the background gets one a second, or one a minute.
function nextTask(): Promise<void> {
  return new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => {
      port1.close();
      resolve();
    };
    port2.postMessage(0);
  });
}

type Reader = ReadableStreamDefaultReader<Uint8Array>;

// Undefined where nothing has come for long.
async function readSoon(reader: Reader): Promise<Awaited<ReturnType<Reader["read"]>> | undefined> {
  let timer: ReturnType<typeof setInterval> | undefined;
  const silent = new Promise<undefined>((resolve) => {
    let ticks = 0;
    timer = setInterval(() => ++ticks >= silence.ticks && resolve(undefined), silence.tickMs);
  });
  try {
    return await Promise.race([reader.read(), silent]);
  } finally {
    clearInterval(timer);
  }
}

async function readBody(
  reader: Reader,
  signal: AbortSignal,
  feed: Feed,
  pulse: boolean, // it says at least something all the time
): Promise<Outcome> {
  const broken = (reason: string): Outcome => ({ kind: "broken", reason });
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  let carry = ""; // a line whose end has not come yet
  let resumed = performance.now();
  for (;;) {
    const got = await (pulse ? readSoon(reader) : reader.read());
    if (signal.aborted) return { kind: "stopped" };
    if (got === undefined) {
      void reader.cancel().catch(() => {});
      return broken(text("The node stopped responding."));
    }
    const { done, value } = got;
    if (done) break;
    feed.heard();
    const chunk = decoder.decode(value, { stream: true });
    const end = chunk.lastIndexOf("\n");
    if (end < 0) {
      carry += chunk;
      if (carry.length > lineCharsMax) {
        await reader.cancel();
        return broken(text("The node sent a line that is too long to read."));
      }
      continue;
    }
    const whole = carry + chunk.slice(0, end);
    carry = chunk.slice(end + 1);
    feed.lines(whole);
    if (performance.now() - resumed > sliceMs) {
      await nextTask();
      if (signal.aborted) return { kind: "stopped" };
      resumed = performance.now();
    }
  }
  if (carry + decoder.decode() !== "")
    return broken(text("The response was cut off in the middle of a line."));
  return { kind: "done" };
}

// Complete lines to the sink: parsed while it wants records, counted afterwards.
class Feed {
  private wanted = true;
  whole = false; // the summary was the last that came
  constructor(private readonly sink: Sink) {}

  heard(): void {
    this.sink.heard?.();
  }

  lines(text: string): void {
    const batch: LogRecord[] = [];
    let counted = 0;
    let malformed = 0;
    for (const line of text.split("\n")) {
      if (line === "") continue; // a sign of life
      if (!this.wanted && line.startsWith('{"ulid"')) {
        this.whole = false;
        counted++;
        continue;
      }
      const parsed = parseLine(line);
      this.whole = parsed.kind === "coverage";
      if (parsed.kind === "coverage") this.sink.coverage(parsed.coverage);
      else if (parsed.kind === "malformed") malformed++;
      else if (this.wanted) batch.push(parsed.record);
      else counted++;
    }
    if (batch.length > 0) this.wanted = this.sink.records(batch);
    if (counted > 0) this.sink.counted(counted);
    if (malformed > 0) this.sink.malformed(malformed);
  }
}
