// Shows the field names and values that contain the text typed into the sidebar.

import type { JSX } from "preact";
import type { Field } from "../../node/fields.ts";
import { findValues } from "../../state/found_values.ts";
import { useLoaded } from "../../state/loaded.ts";
import { results } from "../../state/page.ts";
import { t } from "../../words/words.ts";
import { Group } from "./group.tsx";

export function Found({ part, known }: { part: string; known: readonly Field[] }): JSX.Element {
  const of = results.value;
  const answer = useLoaded(async (stale) => ({ part, fields: await findValues(of, part, stale) }), [part, of]);
  const further = answer?.fields ?? [];
  const fits = (text: string) => text.toLowerCase().includes(part.toLowerCase());
  // Discard the node's counts for these fields, because they do not come from the current search's lines.
  const unknown = further.filter((f) => !known.some((k) => k.name === f.name)).map((f) => ({ ...f, values: [], exact: false }));
  const listed = [...known, ...unknown];
  const groups = listed.flatMap((field) => {
    if (fits(field.name)) return <Group key={field.name} field={field} listed={listed} />;
    const values = [...field.values, ...(further.find((f) => f.name === field.name)?.values ?? [])];
    const only = values.map((v) => v.value).filter(fits);
    return only.length > 0 ? <Group key={`=${field.name}`} field={field} listed={listed} only={only} /> : [];
  });
  const outcome = answer?.fields ? groups.length === 0 && t("No field or value was found.") : t("Only frequent values could be searched.");
  return (
    <>
      {groups}
      <p role="status">{answer?.part === part ? outcome : t("searching …")}</p>
    </>
  );
}
