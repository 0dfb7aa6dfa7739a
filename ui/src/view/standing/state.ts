// Maps the state of an alert or managed output to a label and a colour.

import { unresolved, type Fired, type Standing } from "../../node/standing.ts";
import type { Level } from "../../node/status.ts";
import { text } from "../../words/words.ts";

const states: Record<string, string> = {
  running: text("running"),
  paused: text("paused"),
  waiting: text("waiting for an available node"),
  retrying: text("retrying"),
  undelivered: text("a notification was given up"),
  learning: text("learning the usual patterns"),
  firing: text("firing"),
  unjudged: text("unknown"),
  resolved: text("resolved"),
};

export function stateText({ state }: { state: string }): string {
  return states[state] ?? state;
}

// Nodes also report a lag of zero if an output is not reading lines, such as while it is paused.
export function knownLagS(s: Standing): number | undefined {
  return s.behindS === 0 && s.state !== "running" ? undefined : s.behindS;
}

export function levelOf(s: Standing): Level | "" {
  if (s.state === "paused") return "";
  if (unresolved(s).length > 0 || ["retrying", "undelivered", "waiting"].includes(s.state)) return "warning";
  return s.error && (s.errorS ?? 0) < recentS ? "warning" : "well";
}

export function levelOfFired({ state }: Fired): Level | "" {
  return state === "firing" ? "error" : state === "unjudged" ? "warning" : "";
}

const recentS = 600;
