// Manages a live view's connection, which streams while the tab is visible and reconnects if interrupted. After a
// short gap, the stream starts with the missed lines. After a long gap, the view first queries for the newest lines.

import { sleep, until } from "../base/wait.ts";
import { untilSignedIn } from "../node/ask.ts";
import { readAnswer, type Outcome, type Sink } from "../node/answer.ts";
import { withLevel, type LogRecord } from "../node/record.ts";
import { sessionExpiry } from "../node/session.ts";
import { ask } from "../search/ask.ts";
import type { Search } from "../search/search.ts";
import { untilVisible, whileVisible, type VisibleSpan, type Visibility } from "./visibility.ts";

const shortBreakMs = 2 * 60_000;
const pauseMs = { first: 500, most: 8000 };

export interface View extends Sink {
  connecting(leave: VisibleSpan["end"]): void; // Calling `leave` disconnects until untilNewest() resolves again.
  interrupted(): void;
  // Waits until the view holds the newest lines, so that streamed ones can be appended.
  untilNewest(stopped: AbortSignal): Promise<void>;
  // Loads the lines from the time `since` (in ms) onwards.
  catchUp(since: number, stopped: AbortSignal): Promise<Outcome>;
}

export class Follower {
  private pause = pauseMs.first;

  constructor(
    private readonly search: Search,
    private readonly live: Live, // `view` keeps this position up to date.
    private readonly view: View,
    private readonly page: Visibility,
    private readonly read: typeof readAnswer = readAnswer,
  ) {}

  async run(stopped: AbortSignal): Promise<Outcome> {
    for (;;) {
      await untilVisible(stopped, this.page);
      await this.view.untilNewest(stopped);
      if (stopped.aborted) return { kind: "stopped" };
      const seen = whileVisible(stopped, this.page);
      this.view.connecting(seen.end);
      // The node would close the stream when the old session expires, so it is replaced after each renewal.
      const expiry = sessionExpiry.peek();
      void until(() => sessionExpiry.value !== expiry, seen.signal).then(seen.end);
      const o = await this.follow(seen.signal);
      seen.end();
      if (stopped.aborted) return { kind: "stopped" };
      if (o.kind === "stopped") continue; // The tab was hidden, the view disconnected, or the session was renewed.
      if (o.kind === "refused" && o.signIn) {
        await untilSignedIn(stopped);
        continue;
      }
      if (!this.live.hasBegun || (o.kind === "refused" && isFinal(o.status))) return o;
      this.view.interrupted();
      await this.rest(o, stopped);
    }
  }

  private async follow(seen: AbortSignal): Promise<Outcome> {
    if (Date.now() - this.live.heard > shortBreakMs) {
      const now = Date.now();
      const o = await this.view.catchUp(this.live.again(), seen);
      if (o.kind !== "done") return o;
      this.live.hear(now);
    }
    const since: Record<string, string> = this.live.hasBegun ? { from: new Date(this.live.again()).toISOString() } : {};
    return this.read(ask("stream", this.search, { ...withLevel, ...since }), seen, this.view, true);
  }

  // Waits before reconnecting. The delay doubles after each attempt until the node starts to send a response.
  private rest(o: Outcome, stopped: AbortSignal): Promise<void> {
    if (o.kind === "broken" || o.kind === "done") this.pause = pauseMs.first;
    const asked = o.kind === "refused" ? Math.min(o.waitS * 1000, pauseMs.most) : 0;
    const ms = Math.max(this.pause, asked);
    this.pause = Math.min(2 * this.pause, pauseMs.most);
    return sleep(ms, stopped);
  }
}

// Returns false for statuses that are worth retrying, such as those from a restarting or overloaded node.
function isFinal(status: number): boolean {
  return status < 500 && status !== 408 && status !== 429;
}

// Lines can arrive out of order, so a resumed stream overlaps the previous stream by this much.
const overlapMs = 10_000;
// The clocks of the nodes and the browser are assumed to differ by less than this amount.
const clocksApartMs = 5 * 60_000;

// Tracks a live view's position, so that it can resume after an interruption without missing lines.
export class Live {
  heard = NaN; // The time at which data last arrived from the node, in ms by the browser's clock.
  private newest = NaN; // The timestamp of the newest line, in ms.

  hear(now: number): void {
    this.heard = now;
  }
  saw(batch: readonly LogRecord[]): void {
    for (const r of batch) if (!(r.time <= this.newest)) this.newest = r.time;
  }
  get hasBegun(): boolean {
    return !Number.isNaN(this.heard);
  }

  // Returns the time to resume from, in ms. It is never far in the past, even if the last matching line is very old.
  again(): number {
    const last = Number.isNaN(this.newest) ? this.heard : Math.min(this.newest, this.heard);
    return Math.max(last - overlapMs, this.heard - clocksApartMs);
  }
}
