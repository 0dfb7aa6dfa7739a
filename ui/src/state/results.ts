// Holds the results of a search as one contiguous range of matching lines. The range starts with the newest lines,
// and grows in both directions as the user scrolls or as new lines arrive in a live view.

import { signal, type Signal } from "@preact/signals";
import { readAnswer, type Head, type Outcome, type Sink } from "../node/answer.ts";
import { withLevel, type Coverage, type LogRecord } from "../node/record.ts";
import { ask } from "../search/ask.ts";
import { fixed, type Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { counted } from "../words/words.ts";
import { Lines, type Line } from "./lines.ts";
import { forbiddenTopics, sayBegun, sayCoverage, sayLate, sayOutcome, showNotice } from "./notices.ts";
import { saySources } from "./sources.ts";

export type Phase = "searching" | "connecting" | "live" | "done" | "stopped" | "failed";
export type Side = "older" | "newer";
// Describes one end of the loaded lines. The time range may contain more lines ("open"), more lines are being loaded
// ("loading"), there are no more lines ("end"), or loading was stopped or failed ("cut").
export type End = "open" | "loading" | "end" | "cut";

export interface Start {
  at?: string; // The ULID of the line to start at. By default, the list starts at the newest lines.
  offset?: number; // When a position is restored, that line's distance from the top of the list, in pixels.
  range?: Range; // The absolute times that a range such as "the last hour" had when these lines were last viewed.
  rows?: { first: number; next: number }; // The number of lines per request.
}

// For most logs, the first page of results is under 100 kB.
const pageRows = { first: 150, next: 500 };
const gapsMax = 20;

export class Results {
  readonly lines = new Lines();
  readonly version = signal(0); // Incremented whenever the lines change.
  readonly phase = signal<Phase>("searching");
  readonly ends = { older: signal<End>("open"), newer: signal<End>("open") };
  readonly range = signal<Range | undefined>(undefined); // The time range that was searched.
  readonly following = signal(true); // True if the list scrolls automatically to show the newest lines.
  readonly resumed = signal(0); // Incremented when the user resumes following.
  readonly unseen = signal(0); // The number of lines that arrived while the list was not following.
  readonly explained = signal<Record<string, unknown>>({}); // The latest `explain` of each tab and of the histogram.
  paused = false; // True if the user clicked Pause, in which case scrolling to the end does not resume following.

  protected readonly loads: Partial<Record<Side, AbortController>> = {};
  private frame = 0;
  private malformedLines = 0;
  private gaps: string[] | undefined; // The reasons why the loaded lines are incomplete, if they are.
  protected closed = false;
  protected hasAgents = false; // True once a response has reported the delivery progress of agents.

  private readonly shown: Signal<Search>;
  private readonly searched: Partial<Range> = {}; // The ends of the range that responses have reported so far.
  private at: string;
  private readonly rows: { first: number; next: number };

  constructor(
    search: Search,
    readonly start: Start = {},
    protected readonly read: typeof readAnswer = readAnswer,
  ) {
    this.shown = signal(search);
    this.at = start.at ?? search.line;
    this.rows = start.rows ?? pageRows;
    this.range.value = start.range;
    this.following.value = this.at === "";
  }

  get search(): Search {
    return this.shown.value;
  }
  // Returns the loaded lines in the order of the result.
  get listed(): readonly Line[] {
    return this.lines.all;
  }
  // Returns the number of matching lines if the response reported it, as a sorted response does.
  get matches(): number | undefined {
    return undefined;
  }
  // Returns true if the search has failed or was stopped, in which case its time range may never be known.
  get isAborted(): boolean {
    return this.phase.value === "failed" || this.phase.value === "stopped";
  }
  // Columns do not affect which lines match, so the loaded lines are kept.
  setColumns(columns: readonly string[]): void {
    this.shown.value = { ...this.search, columns };
  }

  // Returns the searched time range, extended to include any lines that have since arrived in a live view.
  covered(): Range | undefined {
    const range = this.range.value;
    const newest = this.lines.last?.time ?? NaN;
    return range && this.search.live && newest > range.to ? { ...range, to: newest } : range;
  }

  async run(): Promise<Outcome> {
    const o = await this.open();
    this.phase.value = o.kind === "done" ? "done" : o.kind === "stopped" ? "stopped" : "failed";
    return o;
  }

  protected async open(): Promise<Outcome> {
    const both = this.at !== "";
    const rows = both ? this.rows.first / 2 : this.rows.first;
    if (!both) this.ends.newer.value = "end";
    const o = await this.page("older", rows);
    return o.kind === "done" && both ? this.page("newer", rows) : o;
  }

  // Loads the next page of older or newer lines.
  more(side: Side, rows = this.rows.next): void {
    const end = this.ends[side].value;
    if (this.closed || end === "end" || end === "loading") return;
    void this.page(side, rows).then((o) => this.closed || sayOutcome(o));
  }

  // Jumps to the first or last matching line, which may be far from the loaded lines.
  async jump(to: Side): Promise<void> {
    if (this.ends[to].value === "end") return;
    const from: Side = to === "older" ? "newer" : "older";
    this.abortLoads();
    this.at = "";
    this.lines.clear();
    this.ends[to].value = "loading";
    const o = await this.page(from, this.rows.next);
    this.ends[to].value = o.kind === "done" ? "end" : "cut";
    this.changed();
  }

  follow(yes: boolean): void {
    this.following.value = yes;
    if (!yes) return;
    this.unseen.value = 0;
    this.paused = false;
  }
  pause(): void {
    this.follow(false);
    this.paused = true;
  }
  resume(): void {
    this.follow(true);
    this.resumed.value++;
  }

  // Stops loading at the user's request. The loaded lines remain, and the user can request more.
  stop(): void {
    this.abortLoads();
  }
  private abortLoads(): void {
    this.loads.older?.abort();
    this.loads.newer?.abort();
  }
  // Called when another search replaces this one.
  close(): void {
    this.closed = true;
    this.stop();
  }

  protected async page(side: Side, rows: number): Promise<Outcome> {
    const end = this.ends[side];
    const load = new AbortController();
    this.loads[side] = load;
    end.value = "loading";
    let came = 0;
    const edge = this.edge(side);
    const sink: Sink = {
      begin: (head) => this.begun(head, edge ? side : undefined),
      late: () => this.closed || sayLate(),
      coverage: (c) => {
        this.explain("lines", c.explain);
        this.keepGaps(c);
        this.coverage(c);
      },
      records: (batch) => {
        came += batch.length;
        if (!load.signal.aborted) this.add(batch);
        return true;
      },
      counted: () => {},
      malformed: (n) => this.malformed(n),
    };
    const limit = edge ? rows + 1 : rows;
    const url = ask("query", this.search, { ...withLevel, ...this.bounds(side), limit: String(limit) });
    const o = await this.read(url, load.signal, sink);
    if (this.loads[side] !== load) return o;
    end.value = o.kind !== "done" ? "cut" : came < limit ? "end" : "open";
    return o;
  }

  protected edge(side: Side): string {
    return (side === "older" ? this.lines.first : this.lines.last)?.ulid ?? this.at;
  }

  // Returns the time range of the next page. It includes the last loaded line, because two lines may share a ULID.
  private bounds(side: Side): Record<string, string> {
    const times = fixed(this.search, this.range.value);
    if (this.search.live) delete times.to; // A live view always reaches the present.
    const at = this.edge(side);
    if (side === "older") return { order: "desc", ...times, ...(at && { to: at }) };
    return { order: "asc", ...times, ...(at && { from: at }) };
  }

  // Adds lines and returns how many were new. The new lines are drawn in the next animation frame.
  protected add(batch: readonly LogRecord[]): number {
    const fresh = this.lines.add(batch).length;
    if (fresh > 0) this.changed();
    return fresh;
  }
  protected changed(): void {
    this.frame ||= requestAnimationFrame(() => {
      this.frame = 0;
      this.version.value++;
    });
  }

  // If the request started at a specific line, its range shares only one end with the search. `only` names that end.
  protected begun({ coverage, from, to, warning = "" }: Head, only?: Side): void {
    if (this.closed) return;
    const { searched } = this;
    if (only !== "newer") searched.from ??= from;
    if (only !== "older") searched.to ??= to;
    if (searched.from !== undefined && searched.to !== undefined) this.range.value ??= { from: searched.from, to: searched.to };
    sayBegun();
    forbiddenTopics.value = warning;
    if (coverage.state !== "") this.coverage(coverage);
  }
  coverage(c: Coverage): void {
    if (this.closed) return;
    const shown = this.gaps ? { ...c, state: "partial", missing: this.withGaps(c) } : c;
    sayCoverage(shown, this.range.value?.from ?? this.searched.from ?? NaN);
    this.hasAgents ||= (c.sources?.hosts ?? 0) > 0;
    saySources(c.sources);
  }
  // A later page or stream does not fill the gaps of this response, so they are shown until the next search.
  protected keepGaps(c: Coverage): void {
    if (c.state === "partial") this.gaps = this.withGaps(c).slice(0, gapsMax);
  }
  private withGaps(c: Coverage): string[] {
    return [...new Set([...(this.gaps ?? []), ...(c.state === "partial" ? c.missing : [])])];
  }
  explain(shownIn: string, explain: unknown): void {
    this.explained.value = { ...this.explained.peek(), [shownIn]: explain };
  }
  malformed(n: number): void {
    this.malformedLines += n;
    const many = "{n} lines in the result could not be read.";
    const text = counted(this.malformedLines, "1 line in the result could not be read.", many);
    if (!this.closed) showNotice({ about: "malformed", level: "error", text, partial: true });
  }
}
