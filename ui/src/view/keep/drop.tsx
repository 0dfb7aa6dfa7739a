// Lists the drop rules, and shows the form for a new rule. The form previews the dropped lines before saving.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { SaveResult } from "../../node/documents.ts";
import type { DropDraft, DropPlan } from "../../node/drop.ts";
import { said } from "../../node/said.ts";
import { dateAndTime } from "../../search/clock.ts";
import { changeDropRule, draftDropRule, dropDraft, useDropPlan, useDropRules } from "../../state/drop.ts";
import { closePanel, panel } from "../../state/navigation.ts";
import { bytes } from "../../words/quantities.ts";
import { number, t } from "../../words/words.ts";
import { Button, Cell, Form, Table, TextInput, withCode } from "../controls.tsx";
import { Refusal } from "../standing/token.tsx";

export function DropRules(): JSX.Element | null {
  const all = useDropRules();
  const [removing, setRemoving] = useState("");
  const [written, setWritten] = useState<SaveResult>();
  if (!all) return null;
  return (
    <Form submit={async () => setWritten(await changeDropRule("DELETE", { name: removing }))}>
      <h3>{t("Drop rules")}</h3>
      {all.missing.length > 0 && <ul class="attention warning">{all.missing.map((sentence) => <li>{withCode(said(sentence))}</li>)}</ul>}
      {all.rules.length > 0 && (
        <Table name={t("Drop rules")} columns={[t("Name"), t("Rule"), t("Lines dropped"), ""]}>
          {all.rules.map((rule) => (
            <tr role="row" key={rule.name}>
              <td role="cell">{rule.name}</td>
              <Cell name={t("Rule")}>{rule.flags}<small>{t("since {time}", { time: dateAndTime(rule.since) })}</small></Cell>
              <Cell name={t("Lines dropped")}>{rule.took ? <>{number(rule.took.lines)}<small>{bytes(rule.took.bytes)}</small></> : "–"}</Cell>
              <td role="cell">
                <Button aria-label={t("Remove {name}", { name: rule.name })} onClick={() => setRemoving(rule.name)}>{t("Remove …")}</Button>
              </td>
            </tr>
          ))}
        </Table>
      )}
      <div class="decide">
        <Refusal written={written} />
        {all.rules.some((rule) => rule.name === removing) && <button type="submit" class="grave">{t("Delete {what}", { what: removing })}</button>}
        <Button onClick={() => draftDropRule({})}>{t("New drop rule")}</Button>
      </div>
    </Form>
  );
}

export function DropForm(): JSX.Element {
  const rule = dropDraft.value;
  const [written, setWritten] = useState<SaveResult>();
  const answer = useDropPlan(rule, written?.kind === "conflict" && written);
  const plan = answer?.plan;
  const anyway = Boolean(plan?.objections.length);
  const field = (key: keyof DropDraft, label: string, placeholder?: string) => (
    <>
      <label for={`drop-${key}`}>{label}</label>
      <TextInput id={`drop-${key}`} required={key === "name"} placeholder={placeholder} value={rule[key] ?? ""} set={(to) => draftDropRule({ ...rule, [key]: to })} />
    </>
  );
  // Dropped lines cannot be recovered, so a rule is never saved before its preview has been shown.
  const [submittedEarly, setSubmittedEarly] = useState<DropDraft>();
  const save = async () => {
    setSubmittedEarly(plan ? undefined : rule);
    if (!plan) return;
    const done = await changeDropRule("PUT", rule, anyway);
    if (done.kind === "done") panel.value = "keep";
    else setWritten(done);
  };
  return (
    <Form class="health standing standing-form" submit={save}>
      {field("name", t("Name"))}
      {field("topic", t("Topic"), t("all topics"))}
      {field("search", t("Search"), t("all lines"))}
      {field("keep", t("Keep a sample"), t("none (or enter 1%)"))}
      {(rule.keep || rule.by) && !rule.above && field("by", t("Sample by field"), "trace_id")}
      {field("above", t("Drop only above"), t("any rate (or enter 5MB/s)"))}
      {rule.above && field("by", t("Separate limit for each"), "pod")}
      <div class="preview" role="status">
        {!answer && t("counting …")}
        {plan && <Effects {...plan} />}
        {answer && !plan && <Refusal written={{ kind: "refused", why: answer.why }} />}
        {submittedEarly === rule && <p><b>{t("The rule has not been saved yet. Check the preview, and then save it.")}</b></p>}
      </div>
      <div class="decide">
        <Refusal written={written} ahead />
        <button type="submit" class={anyway ? "grave" : "main"} disabled={answer && !plan}>
          {anyway ? t("Save anyway") : t("Save")}
        </button>
        <Button onClick={closePanel}>{t("Cancel")}</Button>
      </div>
    </Form>
  );
}

function Effects(plan: DropPlan): JSX.Element {
  return (
    <>
      <p>{t("In the last hour, this rule would have dropped {some} of {all} lines ({size}).", { some: number(plan.lines), all: number(plan.ofLines), size: bytes(plan.bytes) })}</p>
      {plan.examples.map((line) => <small>{line}</small>)}
      <p>{t("Lines that are already stored are kept. Dropped lines cannot be recovered.")}</p>
      {plan.notes.map((note) => <p>{withCode(said(note))}</p>)}
      {plan.objections.map((objection) => <p class="error">{withCode(said(objection))}</p>)}
    </>
  );
}
