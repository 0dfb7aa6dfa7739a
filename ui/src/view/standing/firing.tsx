// Shows firing alerts in a banner that links to their lines, and renders the bell icon in the toolbar.

import type { JSX } from "preact";
import { said } from "../../node/said.ts";
import type { Fired } from "../../node/standing.ts";
import { moment } from "../../search/clock.ts";
import { openAll, openStanding } from "../../state/place.ts";
import { firing, standing, type Firing } from "../../state/standing.ts";
import { LineText } from "../../text/line_view.tsx";
import { rounded, roundedLines } from "../../words/quantities.ts";
import { andMore, counted, t } from "../../words/words.ts";
import { Button } from "../controls.tsx";

export function FiringLine(): JSX.Element {
  const [first, ...more] = firing.value;
  return (
    <div id="firing" role="status" class="warning" hidden={!first}>
      {first && (
        <Button onClick={() => openStanding(placeOf(first))}>
          <span class="dot" />
          <span class="first">
            <b>
              <LineText text={nameOf(first)} />
            </b>{" "}
            {howItIs(first.fired)}
          </span>
          <span class="more">{t("Show")}</span>
        </Button>
      )}
      {more.length > 0 && (
        <Button class="others" onClick={() => openStanding({ at: "list" })}>{andMore(more.length)}</Button>
      )}
    </div>
  );
}

function nameOf({ rule, fired }: Firing): string {
  return fired.by ? `${rule.name} · ${fired.by}` : rule.name;
}

function placeOf({ rule, fired }: Firing) {
  return { at: "one", kind: rule.kind, name: rule.name, by: fired.by } as const;
}

export function howItIs(fired: Fired): string {
  const time = moment(fired.since);
  if (fired.state === "unjudged") return t("unknown since {time}", { time });
  const lines = fired.lines === 0 ? t("no recent lines") : roundedLines(fired.lines);
  return `${t("firing since {time}", { time })} · ${fired.shapes.length > 0 ? newPatterns(fired) : said(fired.amount) || lines}`;
}

export function newPatterns({ lines }: Fired): string {
  return counted(lines, "1 new pattern", "{n} new patterns");
}

export function Bell(): JSX.Element | null {
  if (!standing.value) return null;
  const n = firing.value.length;
  return (
    <Button
      id="standing"
      class={n > 0 ? "firing" : ""}
      aria-label={n > 0 ? counted(n, "Alerts: 1 firing", "Alerts: {n} firing") : t("Alerts")}
      title={`${t("Alerts and outputs")} (a)`}
      onClick={openAll}
    >
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path d="M3 12h10l-1.5-2.2V7a3.5 3.5 0 0 0-7 0v2.8zM6.7 14h2.6" />
      </svg>
      {n > 0 && <span>{rounded(n)}</span>}
    </Button>
  );
}
