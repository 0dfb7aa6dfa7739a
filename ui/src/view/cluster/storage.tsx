// Shows the size and age of the data on disk and in the bucket, and the cost of the bucket.

import type { JSX } from "preact";
import type { ClusterState } from "../../node/status.ts";
import { localTime } from "../../search/clock.ts";
import { panel } from "../../state/navigation.ts";
import { bytes, dollars } from "../../words/quantities.ts";
import { joined, t } from "../../words/words.ts";
import { Button } from "../controls.tsx";

// `since` is in ms, or NaN if it is unknown.
export const sizeSince = (size: number, since: number): string =>
  Number.isFinite(since) ? t("{size} since {date}", { size: bytes(size), date: localTime(since).date }) : bytes(size);

export function Storage({ nodes, bucket }: ClusterState): JSX.Element {
  const held = nodes.flatMap((n) => n.held ?? []);
  const oldest = Math.min(...held.map((h) => Date.parse(h.oldest)).filter(Number.isFinite));
  const inBucket = bucket && joined(
    bucket.where,
    bucket.listed && sizeSince(bucket.bytes, bucket.oldest),
    bucket.listed && t("{cost} a month", { cost: dollars(bucket.dollars) }),
    bucket.waiting > 0 && t("{size} to upload", { size: bytes(bucket.waiting) }),
  );
  return (
    <>
      <h3>{t("Retention")}</h3>
      <p class="facts" id="storage">
        <span><b>{t("On disk")}</b> {sizeSince(held.reduce((sum, h) => sum + h.bytes, 0), oldest)}</span>
        {inBucket && <span><b>{t("In the bucket")}</b> {inBucket}</span>}
      </p>
      <Button onClick={() => (panel.value = "keep")}>{t("Retention by topic")}</Button>
    </>
  );
}
