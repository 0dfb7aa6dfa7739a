// Takes screenshots for the manual. The files are small and reveal nothing about the machine that produced them.

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deflateSync, inflateSync } from "node:zlib";
import type { Page } from "playwright-core";

const dir = process.env.PICTURES; // No screenshots are taken unless this is set.
const coloursMost = 256;
const signature = Buffer.from("\x89PNG\r\n\x1a\n", "latin1");

interface Status {
  nodes: { api: string; status: { up_s: number; disks: object[] } | null }[];
}

// Replaces the addresses and disks in the nodes' status responses with made-up values.
export async function invent(page: Page): Promise<void> {
  if (!dir) return;
  await page.route("**/-/status*", async (route) => {
    const answer = await route.fetch();
    const all = (await answer.json()) as Status;
    all.nodes.forEach((n, i) => {
      n.api = `10.4.0.${i + 1}:7650`;
      if (!n.status) return;
      n.status.up_s = 800_000;
      const disk = { path: "/var/lib/oklog", total: 500e9, used: 110e9 + i * 9e9, full_in_s: null, problem: "" };
      n.status.disks = [{ ...disk, free: disk.total - disk.used }];
    });
    await route.fulfill({ json: all });
  });
}

// Replaces a screenshot if the manual has one with this name.
export async function take(page: Page, name: string): Promise<void> {
  if (!dir || !existsSync(join(dir, `${name}.png`))) return;
  const shot = await page.screenshot({ caret: "hide", scale: "css" });
  writeFileSync(join(dir, `${name}.png`), withPalette(shot));
}

// Converts a 24-bit PNG to an 8-bit palette PNG. The UI uses few colours, and the file shrinks to a third of its
// size.
function withPalette(png: Buffer): Buffer {
  const { width, height, pixels } = decode(png);
  const counts = new Map<number, number>();
  for (const p of pixels) counts.set(p, (counts.get(p) ?? 0) + 1);
  const frequent = [...counts].sort((a, b) => b[1] - a[1]).map(([colour]) => colour);
  const palette = frequent.slice(0, coloursMost);
  const places = new Map(frequent.map((colour, i) => [colour, i < coloursMost ? i : nearest(palette, colour)]));
  const rows = Buffer.alloc((width + 1) * height); // Each row starts with a 0, meaning no filter.
  pixels.forEach((p, i) => (rows[i + Math.floor(i / width) + 1] = places.get(p)!));
  const head = Buffer.alloc(13);
  head.writeUInt32BE(width, 0);
  head.writeUInt32BE(height, 4);
  head.set([8, 3, 0, 0, 0], 8); // 8 bits per pixel, indexed colour.
  const colours = Buffer.from(palette.flatMap((c) => [c >> 16, (c >> 8) & 255, c & 255]));
  const parts = [chunk("IHDR", head), chunk("PLTE", colours), chunk("IDAT", deflateSync(rows, { level: 9 }))];
  return Buffer.concat([signature, ...parts, chunk("IEND", Buffer.alloc(0))]);
}

function nearest(palette: readonly number[], colour: number): number {
  const apart = (a: number, b: number) =>
    [16, 8, 0].reduce((sum, bits) => sum + (((a >> bits) & 255) - ((b >> bits) & 255)) ** 2, 0);
  let best = 0;
  palette.forEach((c, i) => {
    if (apart(c, colour) < apart(palette[best]!, colour)) best = i;
  });
  return best;
}

// Decodes the PNG files that Chromium writes, which have 24 or 32 bits per pixel and are not interlaced.
function decode(png: Buffer): { width: number; height: number; pixels: Uint32Array } {
  const [width, height] = [png.readUInt32BE(16), png.readUInt32BE(20)];
  const size = png[25] === 6 ? 4 : 3; // Bytes per pixel.
  const data: Buffer[] = [];
  for (let at = 8; at < png.length; at += png.readUInt32BE(at) + 12)
    if (png.toString("latin1", at + 4, at + 8) === "IDAT") data.push(png.subarray(at + 8, at + 8 + png.readUInt32BE(at)));
  const raw = inflateSync(Buffer.concat(data));
  const pixels = new Uint32Array(width * height);
  let above: Uint8Array = new Uint8Array(width * size);
  for (let y = 0; y < height; y++) {
    const begin = y * (width * size + 1);
    const row = unfiltered(raw[begin]!, raw.subarray(begin + 1, begin + 1 + width * size), above, size);
    for (let x = 0; x < width; x++)
      pixels[y * width + x] = (row[x * size]! << 16) | (row[x * size + 1]! << 8) | row[x * size + 2]!;
    above = row;
  }
  return { width, height, pixels };
}

function unfiltered(filter: number, from: Uint8Array, above: Uint8Array, size: number): Uint8Array {
  const row = new Uint8Array(from.length);
  for (let i = 0; i < row.length; i++) {
    const [left, up, corner] = [row[i - size] ?? 0, above[i]!, above[i - size] ?? 0];
    const guess = [0, left, up, (left + up) >> 1, paeth(left, up, corner)][filter]!;
    row[i] = from[i]! + guess;
  }
  return row;
}

function paeth(left: number, up: number, corner: number): number {
  const [a, b, c] = [up - corner, left - corner, left + up - 2 * corner].map(Math.abs);
  return a! <= b! && a! <= c! ? left : b! <= c! ? up : corner;
}

function chunk(name: string, data: Buffer): Buffer {
  const body = Buffer.concat([Buffer.from(name, "latin1"), data]);
  const out = Buffer.alloc(body.length + 8);
  out.writeUInt32BE(data.length, 0);
  body.copy(out, 4);
  out.writeUInt32BE(crc(body), body.length + 4);
  return out;
}

function crc(data: Uint8Array): number {
  let sum = ~0;
  for (const byte of data) {
    sum ^= byte;
    for (let k = 0; k < 8; k++) sum = sum & 1 ? (sum >>> 1) ^ 0xedb88320 : sum >>> 1;
  }
  return ~sum >>> 0;
}
