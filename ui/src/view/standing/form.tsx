// Renders the form that defines an alert or a managed output based on a search.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { SaveResult } from "../../node/documents.ts";
import { text } from "../../node/json.ts";
import { documentOf, typedOf, type Typed } from "../../standing/typed.ts";
import { saveStanding } from "../../state/changes.ts";
import { closePanel } from "../../state/navigation.ts";
import { editStanding, place, type Draft } from "../../state/place.ts";
import { LineText } from "../../text/line_view.tsx";
import { t } from "../../words/words.ts";
import { Button, Form } from "../controls.tsx";
import { Asked } from "./asked.tsx";
import { Conflict } from "./conflict.tsx";
import { Destination, NameField, Threshold, type Fields } from "./fields.tsx";
import { Preview } from "./preview.tsx";
import { Refusal } from "./token.tsx";

const hourMs = 3_600_000;

export function StandingForm({ draft }: { draft: Draft }): JSX.Element {
  const { kind, seen } = draft;
  const [typed, setTyped] = useState(() => draft.typed ?? typedOf(draft.name, draft.document));
  const [written, setWritten] = useState<SaveResult | undefined>();
  const [opened] = useState(() => Date.now());
  const shown = draft.shown ?? { from: opened - hourMs, to: opened };
  const begin = new Date(typed.from === "shown" ? shown.from : opened).toISOString();
  const document = documentOf(kind, typed, draft.document, begin);
  const bind = (key: keyof Typed) => ({ value: typed[key], set: (to: string) => setTyped((draft.typed = { ...typed, [key]: to })) });
  const fields: Fields = { bind, isNew: !seen, begins: shown.from };
  const save = async (version: string) => {
    const name = typed.name.trim();
    const done = await saveStanding({ kind, name, document }, version);
    setWritten(done);
    if (done.kind === "done") place.value = { at: "one", kind, name };
  };
  const cancel = () => {
    place.value = seen ? { at: "one", kind, name: seen.name } : { at: "list" };
    if (!seen) closePanel(); // Return to the search.
  };
  const title = kind === "alert" ? t("Alert me") : t("Send to an output");
  return (
    <Form class="standing-form" submit={() => save(seen?.version ?? "")}>
      <h3>{seen ? <LineText text={draft.name} /> : title}</h3>
      <span>{t("Lines")}</span>
      <Asked question={text(draft.document, "question")} />
      {!seen && <NameField {...fields} />}
      {kind === "alert" ? <Threshold {...fields} /> : <Destination {...fields} />}
      {kind === "alert" && typed.than !== "new" && <Preview document={document} shown={shown} />}
      <div class="decide">
        <Refusal written={written} of={kind} ahead />
        {written?.kind === "conflict" && (
          <Conflict mine={document} theirs={written.other} overwrite={(theirs) => void save(theirs.version)} keep={editStanding} />
        )}
        {written?.kind !== "conflict" && <button type="submit" class="main">{t("Save")}</button>}
        <Button onClick={cancel}>{t("Cancel")}</Button>
      </div>
    </Form>
  );
}
