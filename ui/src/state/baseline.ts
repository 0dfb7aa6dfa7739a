// Narrows a report's baseline to the periods that its findings were really compared with. The node names the whole
// period that it read, but it ignores the time before a service began to log and the time after a change began.

import { askCounted } from "../node/counted.ts";
import type { Finding, Report } from "../node/findings.ts";
import { readHistogram, sum, type Histogram } from "../node/histogram.ts";
import { serviceField } from "../node/record.ts";
import { ask, disksOnly } from "../search/ask.ts";
import { fixed } from "../search/range.ts";
import { emptySearch, type Search } from "../search/search.ts";

const buckets = "150"; // The node divides a baseline into this many intervals.
const servicesMax = "200";
const missedBucketsMin = 10; // This must match missed_lines_min in src/features/changes/detectors/scene.cc.

export async function withBaselines(report: Report, s: Search, stale: AbortSignal): Promise<Report> {
  const { history, usualFrom: from, usualTo: to } = report;
  if (history === "too_little" || !(from < to)) return report;
  const asked = { ...fixed(emptySearch, { from, to: to - 1 }), ...disksOnly, by: serviceField, buckets, limit: servicesMax };
  const { value, coverage } = await askCounted(ask("histogram", s, asked), readHistogram, stale);
  return narrowBaselines(report, value?.levels && coverage?.state !== "partial" ? value : undefined);
}

// `usual` counts the baseline's lines by service. Without it, only the ends of the baselines can be corrected.
export function narrowBaselines(report: Report, usual: Histogram | undefined): Report {
  if (usual && sum(usual.counts) === 0) return { ...report, lacksUsualLines: true };
  // Lines that are rare anyway may be missing at the start by chance.
  const startOf = (counts: readonly number[] = []) => {
    const first = counts.findIndex((n) => n > 0);
    const missed = (first * counts.filter((n) => n > 0).length) / (counts.length - first);
    return Math.max(report.usualFrom, missed >= missedBucketsMin ? usual!.from + first * usual!.width : 0);
  };
  const usualFrom = startOf(usual?.counts);
  const narrowed = (f: Finding): Finding => {
    const to = Math.min(report.usualTo, f.since);
    const ofService = usual && Object.hasOwn(usual.levels!, f.service) ? startOf(usual.levels![f.service]) : usualFrom;
    // A service that started with the finding was compared with the time in which it was absent.
    const from = [ofService, usualFrom].find((start) => start < to - (usual?.width ?? 0));
    return from ? { ...f, baseline: { from, to } } : f;
  };
  return { ...report, usualFrom, findings: report.findings.map(narrowed), newErrors: report.newErrors.map(narrowed) };
}
