// Stores the loaded lines as one contiguous range without duplicates, in the node's sort order. The range can grow at
// both ends, up to a limit.

import type { LogRecord } from "../node/record.ts";

export interface Line extends LogRecord {
  key: number; // A unique key that is never reused.
}

export interface Limits {
  rows: number;
  chars: number;
}

export const liveLimits: Limits = { rows: 20_000, chars: 32 * 1024 * 1024 };
export const readLimits: Limits = { rows: 100_000, chars: 64 * 1024 * 1024 }; // The limits on loaded lines while the user is reading.

let keys = 0;

export class Lines {
  all: readonly Line[] = []; // Every change creates a new array.
  private chars = 0;

  get first(): Line | undefined {
    return this.all[0];
  }
  get last(): Line | undefined {
    return this.all[this.all.length - 1];
  }

  // Adds a batch of lines, and returns the lines that were not already present.
  add(batch: readonly LogRecord[]): Line[] {
    const sorted = isSorted(batch) ? batch : [...batch].sort(byUlid);
    const first = sorted[0];
    if (!first) return [];
    const from = this.firstFrom(first.ulid);
    const to = this.firstFrom(sorted[sorted.length - 1]!.ulid + "~");
    const around = this.all.slice(from, to);
    const fresh: Line[] = [];
    for (const r of sorted) {
      if (around.some((l) => isSame(l, r)) || endsWith(fresh, r)) continue;
      fresh.push({ ...r, key: keys++ });
      this.chars += r.line.length;
    }
    if (fresh.length === 0) return fresh;
    const middle = around.length === 0 ? fresh : [...around, ...fresh].sort(byUlid);
    this.all = [...this.all.slice(0, from), ...middle, ...this.all.slice(to)];
    return fresh;
  }

  // Replaces all lines, and returns them in the order of the batch. Lines that were already present keep their keys.
  replace(batch: readonly LogRecord[]): Line[] {
    const lines = batch.map((r) => {
      const known = this.all[this.firstFrom(r.ulid)];
      return known && isSame(known, r) ? known : { ...r, key: keys++ };
    });
    this.all = [...lines].sort(byUlid);
    this.chars = lines.reduce((sum, l) => sum + l.line.length, 0);
    return lines;
  }

  isOver(most: Limits): boolean {
    return this.all.length > most.rows || this.chars > most.chars;
  }

  // Drops the oldest or newest lines until 90% of the limit is reached. At least one line is always kept.
  trim(end: "oldest" | "newest", most: Limits): void {
    const left = { rows: most.rows * 0.9, chars: most.chars * 0.9 };
    let [from, to] = [0, this.all.length];
    while (to - from > 1 && (to - from > left.rows || this.chars > left.chars)) {
      const gone = end === "oldest" ? this.all[from++]! : this.all[--to]!;
      this.chars -= gone.line.length;
    }
    this.all = this.all.slice(from, to);
  }

  clear(): void {
    this.all = [];
    this.chars = 0;
  }

  // Returns the index of the first line whose ULID is greater than or equal to `ulid`.
  firstFrom(ulid: string): number {
    let [low, high] = [0, this.all.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.all[middle]!.ulid < ulid) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function byUlid(a: LogRecord, b: LogRecord): number {
  return a.ulid < b.ulid ? -1 : a.ulid > b.ulid ? 1 : 0;
}

function isSorted(batch: readonly LogRecord[]): boolean {
  return batch.every((r, i) => i === 0 || batch[i - 1]!.ulid <= r.ulid);
}

// The content is compared too, because cloned machines may assign the same ULID to different lines.
function isSame(a: LogRecord, b: LogRecord): boolean {
  return a.ulid === b.ulid && a.topic === b.topic && a.line === b.line;
}

function endsWith(lines: readonly Line[], r: LogRecord): boolean {
  for (let i = lines.length - 1; i >= 0 && lines[i]!.ulid === r.ulid; i--)
    if (isSame(lines[i]!, r)) return true;
  return false;
}
