// The seed of the mock's delays. By default it is a hash of the page's sources and tests: the same tree always meets
// the same delays, and each change meets new ones.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

// Returns undefined if `given` is no seed.
export function seedOf(ui, given) {
  if (given !== undefined) return /^\d{1,10}$/.test(given) ? String(Number(given)) : undefined;
  const hash = createHash("sha256");
  for (const file of ["src", "test"].flatMap((dir) => sourcesIn(join(ui, dir))).sort()) hash.update(readFileSync(file));
  return String(hash.digest().readUInt32BE());
}

// Without the files that editors leave.
function sourcesIn(dir) {
  return readdirSync(dir, { withFileTypes: true }).flatMap((entry) => {
    const path = join(dir, entry.name);
    if (entry.isDirectory()) return sourcesIn(path);
    return /^\w.*\.(tsx?|mjs|css)$/.test(entry.name) ? [path] : [];
  });
}
