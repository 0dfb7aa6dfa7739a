// Edits one topic's retention periods. The form previews the savings or cost before the change can be saved.

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { SaveResult } from "../../node/documents.ts";
import { changeTo, type Change, type Keeping, type Plan } from "../../node/keep.ts";
import { said } from "../../node/said.ts";
import { dateAndTime } from "../../search/clock.ts";
import { changeKeeping, usePlan } from "../../state/keep.ts";
import { bytes, dollars, lasting } from "../../words/quantities.ts";
import { t } from "../../words/words.ts";
import { Button, Form, TextInput, withCode } from "../controls.tsx";
import { Refusal } from "../standing/token.tsx";

export function KeepForm({ first, keeping, close }: { first: Change; keeping: Keeping; close: () => void }): JSX.Element {
  const [change, setChange] = useState(first);
  const [written, setWritten] = useState<SaveResult>();
  const { topic } = change;
  const answer = usePlan(change, written?.kind === "conflict" && written);
  const plan = answer?.plan;
  const anyway = Boolean(plan?.objections.length);
  const shown = change.disk === undefined ? changeTo(topic, keeping.usual) : change;
  const bind = (key: "disk" | "bucket") => ({ id: `keep-${key}`, value: shown[key] ?? "", set: (to: string) => setChange({ ...shown, [key]: to }) });
  const removable = change.disk !== undefined && keeping.topics.some((known) => known.topic === topic && known.rule);
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current!.focus(), []);
  const save = async () => {
    const done = await changeKeeping(change, anyway);
    if (done.kind === "done") close();
    else setWritten(done);
  };
  // A change that is submitted before its preview has loaded is saved afterwards, unless the node objects to it.
  const [submitted, setSubmitted] = useState<Change>();
  useEffect(() => {
    if (submitted !== change || !answer) return;
    setSubmitted(undefined);
    if (plan && !plan.refusal && !anyway) void save();
  }, [submitted, answer]);
  return (
    <Form class="standing-form" submit={() => (answer ? save() : setSubmitted(change))}>
      <h3 ref={heading} tabIndex={-1}>{topic}</h3>
      <label for="keep-disk">{t("On disk")}</label>
      <TextInput required placeholder="36h, 7d, 2w" {...bind("disk")} />
      {keeping.hasBucket && <label for="keep-bucket">{t("In the bucket")}</label>}
      {keeping.hasBucket && <TextInput placeholder={t("none (or enter 90d, 2y)")} {...bind("bucket")} />}
      <div class="preview" role="status">
        {!answer && t("counting …")}
        {plan && <Effects {...plan} />}
        {answer && !plan && <Refusal written={{ kind: "refused", why: answer.why }} />}
      </div>
      <div class="decide">
        <Refusal written={written} ahead />
        <button type="submit" class={anyway ? "grave" : "main"} disabled={answer && (!plan || Boolean(plan.refusal))}>
          {anyway ? t("Save anyway") : t("Save")}
        </button>
        {removable && <Button onClick={() => setChange({ topic })}>{t("Use the default")}</Button>}
        <Button onClick={close}>{t("Cancel")}</Button>
      </div>
    </Form>
  );
}

function Effects(plan: Plan): JSX.Element {
  if (plan.refusal) return <p class="error">{withCode(said(plan.refusal))}</p>;
  const change = (both: number[], show: (n: number) => string) => both.map(show).join(" → ");
  const inBucket = { size: change(plan.bucketBytes, bytes), cost: change(plan.dollars, dollars) };
  const sentences = [
    plan.measured && t("Disk space, including replicas and the trash: {size}", { size: change(plan.diskBytes, bytes) }),
    plan.bucketBytes.some(Boolean) && t("Bucket: {size}, {cost} a month", inBucket),
    plan.delayS > 0 && t("The shorter period takes effect in {time}, and can be undone until then.", { time: lasting(plan.delayS) }),
    plan.overdueBytes > 0 && t("At that time, {size} will be moved to the trash.", { size: bytes(plan.overdueBytes) }),
    plan.sharedBytes > 0 &&
      t("{size} of older lines share partitions with other topics, so they will remain until {time}.", { size: bytes(plan.sharedBytes), time: dateAndTime(plan.storedUntil) }),
    ...plan.notes.map((note) => said(note)),
  ];
  return (
    <>
      {sentences.map((sentence) => sentence && <p>{withCode(sentence)}</p>)}
      {plan.objections.map((objection) => <p class="error">{withCode(said(objection))}</p>)}
    </>
  );
}
