// How late the mock's answers arrive, so that they overtake each other as they do in a network.

import { createHash } from "node:crypto";
import type { Socket } from "node:net";

export const delayMs = { least: 5, most: 80 };

// Times and ULIDs, which differ from run to run.
const changing = /\d{4}-\d\d-\d\dT[\d:.]+Z|\b[0-9A-Z]{26}\b/g;

export class Delays {
  private readonly repeats = new Map<string, number>();

  // With the title of the test, each test meets other delays, and the same ones when it runs alone.
  constructor(
    private readonly title: string,
    private readonly seed = process.env.OKLOG_MOCK_SEED,
  ) {
    if (!seed) throw new Error("OKLOG_MOCK_SEED is not set: run the tests with ui/test/run.mjs");
  }

  // In ms. It depends on how often this request came before, but not on other requests.
  next(method: string, address: string): number {
    const { pathname, searchParams } = new URL(address, "http://node");
    const request = JSON.stringify([method, pathname, ...searchParams]).replace(changing, "");
    const repeat = this.repeats.get(request) ?? 0;
    this.repeats.set(request, repeat + 1);
    const hash = createHash("sha256").update([this.seed, this.title, request, repeat].join("\n")).digest();
    return delayMs.least + (hash.readUInt32BE() % (delayMs.most - delayMs.least + 1));
  }
}

// Sends nothing for `ms`. The answer is still made at once, so it can be out of date when it arrives.
export function holdBack(socket: Socket, ms: number): void {
  socket.cork();
  socket.uncork = () => {}; // the end of a response would call it
  setTimeout(() => {
    Reflect.deleteProperty(socket, "uncork");
    while (socket.writableCorked > 0) socket.uncork();
  }, ms);
}
