// The lines with the highest values of a field in the whole range. A node sorts by time only, so the page finds a bound
// that few lines reach, searches for all of those, and sorts them.

import { calculate } from "../node/calc.ts";
import type { Counted } from "../node/counted.ts";
import type { Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { fieldTest, functionOf, narrowed } from "../search/statistic.ts";

const linesWanted = 50;
const linesMax = 140; // they fit into the first page of a list
const roundsMax = 6;
const percentiles = [50, 75, 90, 95, 98, 99, 99.5, 99.8, 99.9];

// The search for those lines. Its last condition is the bound. It is done without a value if no line has a number.
export async function findHighest(s: Search, field: string, range: Range, stale: AbortSignal): Promise<Counted<Search>> {
  const calc = ["min", "max", ...percentiles.map((p) => `p${p}`)].map((name) => functionOf(name, field)).join();
  let bounded = narrowed(s, fieldTest(field));
  for (let round = 0; round < roundsMax; round++) {
    const { value, ...how } = await calculate(bounded, range, { calc }, stale);
    const { lines = 0, results = [] } = value?.rows[0] ?? {};
    if (how.state !== "done" || typeof results[0] !== "number") return how;
    const [min, max, ...bounds] = results as [number, number, ...number[]];
    if (round > 0 && (lines <= linesMax || min === max)) break;
    const enough = percentiles.findIndex((p) => (lines - value!.skipped) * (1 - p / 100) <= linesWanted);
    const reached = bounds.at(enough)!; // if none is enough, the highest
    const lower = Number((reached - Math.abs(reached) / 50).toPrecision(3)); // an estimate may be 1 % too high
    const bound = value!.estimated.includes(true) && lower > min ? lower : reached;
    const test = bound > min || min === max ? `>=${bound}` : `>${min}`; // most lines may have the same value
    bounded = narrowed(s, fieldTest(field, test + (value!.unit === "seconds" ? "s" : "")));
  }
  const columns = [...new Set([...s.columns, field])];
  return { state: "done", value: { ...bounded, columns, live: false, line: "", view: { ...s.view, sort: field } } };
}
