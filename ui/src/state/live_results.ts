// A live view shows the newest matching lines, and appends new lines as they arrive. If the user scrolls up or
// pauses, the view stops scrolling. Lines are still appended up to a limit, and later lines load on demand.

import { sleep, until } from "../base/wait.ts";
import { collectInto, type Head, type Outcome, type Sink } from "../node/answer.ts";
import { withLevel, type Coverage, type LogRecord } from "../node/record.ts";
import { ask } from "../search/ask.ts";
import { Follower, Live, type View } from "./follow.ts";
import { liveLimits, readLimits } from "./lines.ts";
import { sayInterrupted, sayLate, sayLinesLeftOut } from "./notices.ts";
import { Results, type Side } from "./results.ts";
import { saySources } from "./sources.ts";

const catchUpRows = 500;
const sourcesEveryMs = 3000;

export class LiveResults extends Results implements View {
  private readonly live = new Live();
  private readonly over = new AbortController();
  private leave = () => {};
  private latest: Coverage | undefined; // The coverage that the node reported last.
  private hasLeftOutLines = false;

  protected override async open(): Promise<Outcome> {
    const o = await super.open();
    if (o.kind !== "done") return o;
    void this.watchSources(this.over.signal);
    const end = await new Follower(this.search, this.live, this, document, this.read).run(this.over.signal);
    this.over.abort();
    return end;
  }

  // Polls with a tiny query, because a query's summary reports the agents' delivery progress but a stream does not.
  private async watchSources(stopped: AbortSignal): Promise<void> {
    const url = ask("query", this.search, { from: "1s", to: "now", limit: "1" });
    const sink: Sink = {
      ...collectInto([]),
      records: () => false,
      coverage: ({ sources }) => stopped.aborted || saySources(sources && { ...sources, toTheEnd: false }),
    };
    while (this.hasAgents && !stopped.aborted) {
      await sleep(sourcesEveryMs, stopped);
      if (this.phase.value === "live" && !document.hidden) await this.read(url, stopped, sink);
    }
  }

  override stop(): void {
    super.stop();
    this.over.abort();
  }

  protected override async page(side: Side, rows: number): Promise<Outcome> {
    const asked = Date.now();
    const startsAtNewest = side === "older" && !this.edge(side);
    const o = await super.page(side, rows);
    this.live.saw(this.lines.all.slice(-1));
    if (o.kind === "done" && (startsAtNewest || this.ends.newer.value === "end")) this.live.hear(asked);
    return o;
  }

  // A jump replaces the loaded lines, so the stream is disconnected until the newest lines are loaded again.
  override jump(to: Side): Promise<void> {
    if (this.ends[to].value !== "end") this.leave();
    return super.jump(to);
  }

  begin(head: Head): void {
    if (this.closed) return;
    this.begun(head);
    this.phase.value = "live";
    this.heard();
  }
  // Late lines get a notice of their own, because they are stored and can be read. It stays until the next search.
  override coverage(c: Coverage): void {
    const { late } = c;
    if (late) {
      if (!this.closed && !this.hasLeftOutLines) sayLinesLeftOut();
      this.hasLeftOutLines = true;
      const missing = c.missing.filter((sentence) => !late.includes(sentence));
      c = { ...c, missing, state: missing.length > 0 ? c.state : "full" };
    }
    this.latest = c;
    super.coverage(c);
  }
  heard(): void {
    this.live.hear(Date.now());
  }
  late(): void {
    if (!this.closed) sayLate();
  }
  counted(): void {}
  records(batch: LogRecord[]): boolean {
    if (this.closed) return false;
    this.live.saw(batch);
    const oldest = this.ends.older.value === "end" ? "" : (this.lines.first?.ulid ?? "");
    const fresh = this.add(batch.filter((r) => r.ulid >= oldest));
    if (!this.following.value) this.unseen.value += fresh;
    if (this.following.value && this.lines.isOver(liveLimits)) {
      this.lines.trim("oldest", liveLimits);
      this.ends.older.value = "open";
    } else if (this.lines.isOver(readLimits)) this.detach();
    return true;
  }

  // Stops streaming. Newer lines are loaded when the user scrolls down to them.
  private detach(): void {
    this.ends.newer.value = "open";
    this.leave();
  }

  connecting(leave: () => void): void {
    // The new stream starts after the lines that the previous one still lacked.
    if (this.latest) this.keepGaps(this.latest);
    this.leave = leave;
    this.phase.value = "connecting";
  }
  interrupted(): void {
    this.phase.value = "connecting";
    sayInterrupted();
  }
  // A view that shows older lines is paused. It has finished searching, and connects when the user continues.
  untilNewest(stopped: AbortSignal): Promise<void> {
    if (this.ends.newer.value !== "end") this.phase.value = "live";
    return until(() => this.ends.newer.value === "end", stopped);
  }

  // If more than one page of lines has arrived, a user who has scrolled up keeps the current scroll position.
  async catchUp(since: number, stopped: AbortSignal): Promise<Outcome> {
    const come: LogRecord[] = [];
    const sink: Sink = { ...collectInto(come), coverage: (c) => this.coverage(c), malformed: (n) => this.malformed(n) };
    const from = new Date(since).toISOString();
    const more = { ...withLevel, order: "desc", from, to: "now", limit: String(catchUpRows) };
    const o = await this.read(ask("query", this.search, more), stopped, sink);
    if (o.kind !== "done") return o;
    if (this.latest) this.keepGaps(this.latest);
    if (come.length === catchUpRows) {
      if (!this.following.value) {
        this.ends.newer.value = "open";
        return { kind: "stopped" };
      }
      this.lines.clear();
      this.ends.older.value = "open";
    }
    this.live.saw(come);
    this.add(come);
    return o;
  }
}
