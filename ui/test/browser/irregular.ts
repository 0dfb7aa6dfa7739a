// Generates logs whose rows differ in height and width, and sends lines to a real node.

import assert from "node:assert/strict";
import type { Oklog } from "./oklog.ts";

// Produces the same pseudorandom sequence for the same seed.
export class Random {
  private state: number;

  constructor(seed: number) {
    this.state = (seed % 2_147_483_646) + 1;
    for (let i = 0; i < 5; i++) this.below(1); // Similar seeds would otherwise begin with similar numbers.
  }

  below(n: number): number {
    this.state = (this.state * 48_271) % 2_147_483_647;
    return Math.floor((this.state / 2_147_483_647) * n);
  }
  chance(percent: number): boolean {
    return this.below(100) < percent;
  }
  pick<T>(all: readonly T[]): T {
    return all[this.below(all.length)]!;
  }
}

export async function push(node: Oklog, labels: Record<string, string>, lines: [ms: number, line: string][]): Promise<void> {
  const body = JSON.stringify({ streams: [{ stream: labels, values: lines.map(([ms, line]) => [`${ms}000000`, line]) }] });
  const response = await fetch(`http://${node.api}/loki/api/v1/push`, { method: "POST", headers: { "Content-Type": "application/json" }, body });
  assert.ok(response.ok, await response.text());
}

const services = ["parcel-label-printing-service", "parcel-label-scanning-service", "depot"];

function irregularLine(random: Random): string {
  const id = Array.from({ length: 32 }, () => random.below(16).toString(16)).join("");
  const frames = "\n\tat post.Belt.move(Belt.java:31)".repeat(1 + random.below(25));
  const kind = random.below(100);
  if (kind < 6) return `ERROR Weighing failed trace_id=${id}\npost.ScaleException: the scale is jammed${frames}`;
  if (kind < 10) return `ERROR Routing failed\npost.RouteException: no route${frames}\nCaused by: java.io.IOException: Broken pipe${frames}`;
  if (kind < 15) return JSON.stringify({ level: "error", msg: "upstream timed out", status: 504, took_ms: 3000 + random.below(900), trace_id: id });
  if (kind < 25) return `WARN Parcel ${id} is lying by the gate, ${"and nobody has picked it up yet, ".repeat(random.below(30))}sorry`;
  if (kind < 30) return `INFO 包裹 ${random.below(9000)} 已出库 \x1b[32mok\x1b[0m <b>café</b>`;
  if (kind < 32) return "ping";
  return `level=info msg="parcel sorted" path=/belts/${random.below(4)} status=200 took_ms=${random.below(200)} trace_id=${id}`;
}

// Sends lines for the period from `from` to `to` (in ms). Each service writes a line every five seconds on average.
export async function sendIrregularLogs(node: Oklog, random: Random, from: number, to: number): Promise<void> {
  for (const [i, service] of services.entries()) {
    const lines: [number, string][] = [];
    for (let at = from + random.below(5000); at < to; at += 1 + random.below(10_000)) lines.push([at, irregularLine(random)]);
    if (lines.length > 0) await push(node, { service, pod: `${service}-7d9c5b6f48-jgyq${i}` }, lines);
  }
}
