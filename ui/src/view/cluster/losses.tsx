// Lists the entries of the loss log with their time ranges, and lets an admin dismiss them.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { SaveResult } from "../../node/documents.ts";
import { readLoss, type Dismissal, type Loss } from "../../node/losses.ts";
import { capitalized } from "../../node/said.ts";
import { dateAndTime } from "../../search/clock.ts";
import { dismissLosses } from "../../state/losses.ts";
import { andMore, joined, t, text } from "../../words/words.ts";
import { Button, Form, withCode } from "../controls.tsx";
import { Refusal } from "../standing/token.tsx";

const shownAtFirst = 5;
const states = { problem: text("Problem"), ongoing: text("Ongoing"), ended: text("Ended") };

export function Losses({ entries }: { entries: unknown[] }): JSX.Element | null {
  const [showsAll, setShowsAll] = useState(false);
  const [tried, setTried] = useState<{ which: Dismissal; written: SaveResult }>();
  if (entries.length === 0) return null;
  const all = entries.map(readLoss);
  const shown = showsAll ? all : all.slice(0, shownAtFirst);
  const dismiss = async (which: Dismissal) => setTried({ which, written: await dismissLosses(which) });
  return (
    <Form id="losses" submit={() => tried && dismiss(tried.which)}>
      <h3>{t("Lost, rejected and stalled lines")}</h3>
      <table class="nodes inputs" role="table">
        <tbody>
          {shown.map((loss) => <LossRow {...loss} dismiss={dismiss} />)}
        </tbody>
      </table>
      <div class="decide">
        <Refusal written={tried?.written} />
        {tried?.written.kind === "token" && <button type="submit" class="main">{t("Confirm")}</button>}
        {shown.length < all.length && <Button onClick={() => setShowsAll(true)}>{andMore(all.length - shown.length)}</Button>}
        {all.some((loss) => loss.dismissal) && (
          <Button onClick={() => void dismiss({ kind: "all", subject: "" })}>{t("Dismiss all")}</Button>
        )}
      </div>
    </Form>
  );
}

function LossRow({ notice, from, to, state, nodes, dismissal, dismiss }: Loss & { dismiss: (which: Dismissal) => unknown }): JSX.Element {
  const range = [...new Set([from, to].map(dateAndTime))].join(" – ");
  return (
    <tr role="row">
      <td role="cell">
        {withCode(capitalized(notice))}
        <small class={state === "problem" ? "error" : ""}>{joined(t(states[state]), range, nodes.join(", "), notice.code)}</small>
      </td>
      <td role="cell" style={{ whiteSpace: "nowrap" }}>
        {dismissal && <Button onClick={() => dismiss(dismissal)}>{t("Dismiss")}</Button>}
      </td>
    </tr>
  );
}
