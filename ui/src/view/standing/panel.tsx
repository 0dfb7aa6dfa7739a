// The "Alerts and outputs" panel shows the list of alerts and managed outputs, the details of one, or a form.

import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { results } from "../../state/page.ts";
import { beginFrom, place } from "../../state/place.ts";
import { standing } from "../../state/standing.ts";
import "../../words/panels_zh.ts"; // All panels share one bundle, so this import loads their translations too.
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { StandingDetails } from "./details.tsx";
import { StandingForm } from "./form.tsx";
import { StandingList } from "./list.tsx";
import "./standing.css";

export function StandingPanel(): JSX.Element {
  const here = place.value;
  const self = useRef<HTMLDivElement>(null);
  const before = useRef(here);
  // Move the focus into the new view, because the focused element was removed with the previous view.
  useLayoutEffect(() => {
    const first = { list: ".name", one: "h3", form: "input" }[here.at];
    if (here !== before.current || here.at === "form") self.current?.querySelector<HTMLElement>(first)?.focus();
    before.current = here;
  }, [here]);
  if (!standing.value) return <p>{t("Alerts are not available on this node.")}</p>;
  return (
    <div class="health standing" ref={self}>
      {here.at !== "list" && (
        <Button class="back" onClick={() => (place.value = { at: "list" })}>
          ‹ {t("All alerts and outputs")}
        </Button>
      )}
      {here.at === "list" && <StandingList of={standing.value} />}
      {here.at === "list" && <NewOutput isFirst={!standing.value.all.some((one) => one.kind === "transfer")} />}
      {here.at === "one" && <StandingDetails key={`${here.kind} ${here.name}`} {...here} />}
      {here.at === "form" && <StandingForm key={`${here.draft.name} ${here.draft.seen?.version}`} draft={here.draft} />}
    </div>
  );
}

function NewOutput({ isFirst }: { isFirst: boolean }): JSX.Element {
  const { search, range } = results.value;
  return (
    <>
      {isFirst && <h3>{t("Managed outputs")}</h3>}
      {isFirst && <p>{t("An output continuously sends the lines of a search to another system.")}</p>}
      <p><Button onClick={() => beginFrom("transfer", search, range.value)}>{t("New output")}</Button></p>
    </>
  );
}
