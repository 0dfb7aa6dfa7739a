// Selects the starting point for new patterns. The user can pick a period or a version, or type a time or version.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { moment } from "../../search/clock.ts";
import { useCounted, type Counter } from "../../state/counted.ts";
import { fields } from "../../state/fields.ts";
import { results } from "../../state/page.ts";
import { periods, showNewSince, typedSince } from "../../state/patterns.ts";
import { newVersions } from "../../state/versions.ts";
import { t, text } from "../../words/words.ts";
import { Choices } from "../choices.tsx";
import { Form, TextInput } from "../controls.tsx";

const periodNames: Record<string, string> = { "1h": text("an hour ago"), "1d": text("yesterday"), "7d": text("a week ago") };
const versionsMax = 10;

const countVersions: Counter<string[]> = async (s, range, stale) => {
  const deployed = await newVersions(s, ["version"], range, stale, true);
  return { state: "done", value: [...new Set(deployed.reverse().map((v) => v.value))] };
};

function sinceName(since: string): string {
  if (Object.hasOwn(periodNames, since)) return t(periodNames[since]!);
  return /^\d{4}-\d\d-\d\dT/.test(since) ? moment(Date.parse(since)) : since;
}

// Clicking the selected button again turns the filter off.
export function NewSince({ since }: { since: string }): JSX.Element {
  const [typed, setTyped] = useState("");
  const hasVersions = fields.value.some((f) => f.name === "version");
  const versions = useCounted(results.value, hasVersions ? countVersions : undefined).value?.slice(0, versionsMax) ?? [];
  const submit = () => {
    showNewSince(typedSince(typed));
    setTyped("");
  };
  return (
    <Form class="since" submit={submit}>
      <Choices
        name={t("New since")} labelled buttonsMax={periods.length + 1} title={sinceName}
        all={[...periods, ...versions.map((v) => `version=${v}`)]}
        chosen={since || undefined} choose={(to) => showNewSince(to === since ? "" : to)}
      />
      <TextInput aria-label={t("Show patterns that are new since a time or a version")} placeholder={t("time or version")} enterkeyhint="search" value={typed} set={setTyped} />
    </Form>
  );
}
