// Renders the form for editing an input. The form's fields are defined in fleet/typed.ts.

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Document } from "../../fleet/document.ts";
import { documentOf, fieldOf, fieldsFor, Mistake, typedOf, type FormField, type Source, type Typed } from "../../fleet/typed.ts";
import type { Proposed } from "../../node/reach.ts";
import { said, type Notice } from "../../node/said.ts";
import { agentName, watchReach } from "../../state/agents.ts";
import { saveInput } from "../../state/agents_actions.ts";
import { agentsPlace, type InputDraft } from "../../state/agents_place.ts";
import { LineText } from "../../text/line_view.tsx";
import { counted, t, text } from "../../words/words.ts";
import { Button, ErrorText, Form, namePattern, Select, TextArea, TextInput, withCode } from "../controls.tsx";

interface Editing {
  typed: Typed;
  edit: (key: string, value: string) => void;
  wrong?: string; // The key of the field that the node rejected.
  why: Notice;
}

const sources: Record<Source, string> = {
  files: text("files"),
  journal: text("the journal"),
  other: text("something else (see “Other keys”)"),
};
const nameField: FormField = {
  key: "name", kind: "text", title: text("Name"), required: true, example: "nginx",
  hint: text("Letters, digits and _ . -"),
};
const otherKeys: FormField = {
  key: "more", kind: "lines", title: text("Other keys"), example: 'exclude: ["*.debug.log"]\nlimit: 5MB',
  hint: text("Enter one key per line, as in an agent's config file"),
};

export function InputForm({ draft }: { draft: InputDraft }): JSX.Element {
  const [typed, setTyped] = useState(() => draft.typed ?? typedOf(draft.name, draft.document));
  const made = documentOf(typed, draft.document);
  const edit = (key: string, value: string) => setTyped((draft.typed = { ...typed, [key]: value }));
  const refusal = draft.refused ?? { text: "" };
  const editing: Editing = { typed, edit, wrong: fieldOf(refusal.values?.key ?? refusal.values?.member), why: refusal };
  const self = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => {
    const first = self.current!.querySelector<HTMLElement>("[aria-invalid=true]") ?? self.current!.querySelector<HTMLElement>("input, textarea");
    first!.focus();
  }, []);
  const document = made instanceof Mistake ? undefined : made;
  const save = () => document && saveInput({ ...draft, refused: undefined }, typed.name.trim(), document);
  const cancel = () => (agentsPlace.value = draft.seen ? { at: "input", name: draft.name } : { at: "inputs" });
  return (
    <Form class="standing-form agents-form" ref={self} submit={save}>
      <h3>{draft.seen ? <LineText text={draft.name} /> : t("New input")}</h3>
      {draft.refused && !editing.wrong && <ErrorText>{withCode(said(refusal))}</ErrorText>}
      {!draft.seen && <Field field={nameField} {...editing} />}
      <label for="agents-source">{t("Read")}</label>
      <Select id="agents-source" choices={sources} value={typed.source} set={(source) => edit("source", source)} />
      {fieldsFor(typed.source).map((f) => !f.rare && <Field key={f.key} field={f} {...editing} />)}
      <Reach document={document} name={typed.name.trim()} />
      <RareFields {...editing} />
      <div class="decide">
        {made instanceof Mistake && <ErrorText>{t(made.error, { text: made.text })}</ErrorText>}
        <button type="submit" class="main">{t("Continue")} …</button>
        <Button onClick={cancel}>{t("Cancel")}</Button>
      </div>
    </Form>
  );
}

function RareFields(editing: Editing): JSX.Element {
  const { typed, wrong } = editing;
  const all = [...fieldsFor(typed.source).filter((f) => f.rare), otherKeys];
  const [wasUsed] = useState(() => all.some((f) => typed[f.key] !== typedOf("", {})[f.key]) || typed.source === "other");
  return (
    <details open={wasUsed || typed.source === "other" || all.some((f) => f.key === wrong)}>
      <summary>{t("More: multi-line entries, labels, gradual rollout …")}</summary>
      <div class="standing-form">{all.map((f) => <Field key={f.key} field={f} {...editing} />)}</div>
    </details>
  );
}

function Field({ field, ...editing }: Editing & { field: FormField }): JSX.Element {
  const { wrong, why } = editing;
  return (
    <>
      <label for={`agents-${field.key}`}>{t(field.title)}</label>
      <div>
        {controlFor(field, editing)}
        {field.hint && <small>{t(field.hint)}</small>}
        {wrong === field.key && <small class="error" role="alert">{withCode(said(why))}</small>}
      </div>
    </>
  );
}

function controlFor({ key, kind, choices, required, example }: FormField, { typed, edit, wrong }: Editing): JSX.Element {
  const set = (to: string) => edit(key, to);
  const props = { id: `agents-${key}`, "aria-invalid": wrong === key, required, value: typed[key] ?? "", set };
  const placeholder = example && t(example);
  if (choices) return <Select {...props} choices={choices} />;
  if (kind === "percent") return <span class="sentence"><TextInput {...props} type="number" min={0} max={100} />%</span>;
  if (kind === "lines" || kind === "names" || kind === "pairs") return <TextArea {...props} placeholder={placeholder} />;
  const [list, pattern] = [kind === "tags" ? "agents-tags" : undefined, key === "name" ? namePattern : undefined];
  return <TextInput {...props} placeholder={placeholder} list={list} pattern={pattern} />;
}

const typingMs = 150; // The preview is requested after typing has paused for this long.

// Returns the IDs of the agents that the input would apply to, or undefined while loading or if the node rejects it.
function useReached(name: string, document?: Document): readonly string[] | undefined {
  const [reached, setReached] = useState<readonly string[]>();
  const change = document && JSON.stringify({ inputs: { [name]: document } });
  useEffect(() => {
    if (!change) return setReached(undefined);
    let stop = () => clearTimeout(timer);
    const timer = setTimeout(() => (stop = watchReach(JSON.parse(change) as Proposed, (reach) => setReached(reach?.[0]?.reached))), typingMs);
    return () => stop();
  }, [change]);
  return reached;
}

// Shows the matching machines, and updates them as the user types.
function Reach({ document, name }: { document?: Document; name: string }): JSX.Element {
  const first = useReached(name, document);
  if (!first) return <p class="reach" role="status">…</p>;
  const who = first.slice(0, 8).map(agentName).join(", ");
  return (
    <p class="reach" role="status">
      <b>{first.length === 0 ? t("No machines match yet") : counted(first.length, "1 machine", "{n} machines")}</b>
      {first.length > 0 && `: ${who}${first.length > 8 ? " …" : ""}`}
    </p>
  );
}
