// Renders the form fields for an alert's threshold and recipients, or for a managed output's destination.

import type { JSX } from "preact";
import { moment } from "../../search/clock.ts";
import { unitOf } from "../../search/statistic.ts";
import { errorCondition } from "../../search/view.ts";
import type { Typed } from "../../standing/typed.ts";
import { groupableFields } from "../../state/fields.ts";
import { useReceivers } from "../../state/loaded_panels.ts";
import { perSecond } from "../../words/quantities.ts";
import { t, text } from "../../words/words.ts";
import { namePattern, Select, TextArea, TextInput } from "../controls.tsx";

export interface Fields {
  bind: (key: keyof Typed) => { value: string; set: (to: string) => void };
  isNew: boolean;
  begins: number; // The start of the displayed time range, in ms.
}

const windows: Record<string, string> = {
  "1m": text("1 minute"),
  "5m": text("5 minutes"),
  "15m": text("15 minutes"),
  "1h": text("1 hour"),
  "24h": text("1 day"),
};

const conditions = { more: text("more than"), fewer: text("fewer than"), new: text("patterns not seen in") };
const sides = { more: text("above"), fewer: text("below") };
const absences = { "1d": text("1 day"), "7d": text("one week"), "30d": text("one month") };

export function NameField({ bind }: Fields): JSX.Element {
  return (
    <>
      <label for="standing-name">{t("Name")}</label>
      <TextInput id="standing-name" required maxLength={64} pattern={namePattern} title={t("Letters, digits and _ . -")} {...bind("name")} />
    </>
  );
}

export function Threshold({ bind }: Fields): JSX.Element {
  const counts = bind("than").value !== "new";
  const calc = bind("calc").value.trim();
  const changes = bind("changes");
  const names = useReceivers().join(", ");
  return (
    <>
      {counts && <Measure bind={bind} />}
      <label for={counts ? "standing-lines" : "standing-unseen"}>{calc ? t("When it is") : t("When there are")}</label>
      <div class="sentence">
        <Select aria-label={t("More or fewer")} choices={calc ? sides : conditions} {...bind("than")} />
        {counts ? <Amount bind={bind} /> : <Select id="standing-unseen" choices={absences} {...bind("unseenFor")} />}
      </div>
      {calc && <MinLines bind={bind} />}
      {counts && <ForEach bind={bind} />}
      <WorkingHours bind={bind} />
      <label for="standing-notify">{t("Notify")}</label>
      <TextArea
        id="standing-notify"
        placeholder={
          names
            ? t("Allowed receivers: {names}. Leave empty to show the alert only here", { names })
            : t("Webhook (https://…) or alertmanager://HOST. Leave empty to show the alert only here")
        }
        {...bind("notify")}
      />
      <label class="with-changes">
        <input type="checkbox" checked={changes.value !== ""} onChange={(e) => changes.set(e.currentTarget.checked ? "yes" : "")} />
        {t("Include what changed in the service")}
      </label>
      <OtherSettings bind={bind} />
    </>
  );
}

function Amount({ bind }: Pick<Fields, "bind">): JSX.Element {
  const least = bind("than").value === "more" ? 0 : 1;
  const calc = bind("calc").value.trim();
  const unit = unitOf(calc);
  const placeholder = unit === "percent" ? "5%" : perSecond[unit] ? "500ms" : "";
  const kind = calc ? { placeholder } : ({ type: "number", min: least, max: 100_000, step: 1 } as const);
  const { value, set } = bind("lines");
  // A number field cannot hold a function's threshold such as "5%", so it starts empty if the function is removed.
  const shown = calc || Number.isFinite(Number(value)) ? value : "";
  return (
    <>
      <TextInput key={calc === ""} id="standing-lines" required {...kind} value={shown} set={set} />
      <span>{calc ? t("over") : t("lines in")}</span>
      <Select aria-label={t("Window")} choices={windows} {...bind("over")} />
    </>
  );
}

function Measure({ bind }: Pick<Fields, "bind">): JSX.Element {
  return (
    <>
      <label for="standing-calc">{t("Measure")}</label>
      <TextInput id="standing-calc" list="standing-calcs" placeholder={t("the number of lines, or a function such as percent(status>=500)")} {...bind("calc")} />
      <datalist id="standing-calcs">
        <option value={`percent(${errorCondition})`} label={t("Error rate")} />
        <option value="percent(status>=500)" />
      </datalist>
    </>
  );
}

function MinLines({ bind }: Pick<Fields, "bind">): JSX.Element {
  return (
    <>
      <label for="standing-min-lines">{t("Minimum lines")}</label>
      <div class="sentence">
        <TextInput id="standing-min-lines" type="number" min={1} step={1} {...bind("minLines")} />
        <small>{t("With fewer lines in a window, the alert neither fires nor resolves.")}</small>
      </div>
    </>
  );
}

function WorkingHours({ bind }: Pick<Fields, "bind">): JSX.Element {
  return (
    <>
      <label for="standing-during">{t("Working hours")}</label>
      <TextArea id="standing-during" placeholder={t("Mon-Fri 08:00-20:00 (optional, one period per line)")} {...bind("during")} />
      {bind("during").value.trim() && (
        <>
          <label for="standing-zone">{t("Time zone")}</label>
          <TextInput id="standing-zone" required list="standing-zones" {...bind("zone")} />
          <datalist id="standing-zones">{Intl.supportedValuesOf("timeZone").map((zone) => <option value={zone} />)}</datalist>
        </>
      )}
    </>
  );
}

function ForEach({ bind }: Pick<Fields, "bind">): JSX.Element {
  return (
    <>
      <label for="standing-by">{t("For each")}</label>
      <TextInput id="standing-by" list="standing-fields" placeholder={t("a field such as host (optional)")} {...bind("by")} />
      <datalist id="standing-fields">{groupableFields.value.map((f) => <option value={f.name} />)}</datalist>
    </>
  );
}

export function Destination({ bind, isNew, begins }: Fields): JSX.Element {
  const starts = { now: t("with new lines"), shown: t("with lines since {time}", { time: moment(begins) }) };
  return (
    <>
      <label for="standing-to">{t("To")}</label>
      <div>
        <TextInput id="standing-to" required placeholder="es://search:9200/logs-%Y.%m.%d" {...bind("to")} />
        <small>es://HOST/INDEX · kafka://BROKER/TOPIC · https://HOOK · file:/PATH · tcp://OKLOG:7652</small>
      </div>
      {isNew && <label for="standing-from">{t("Start sending")}</label>}
      {isNew && <Select id="standing-from" choices={starts} {...bind("from")} />}
      <OtherSettings bind={bind} />
    </>
  );
}

// A password is specified as the path of a file on the nodes, never as plain text.
function OtherSettings({ bind }: Pick<Fields, "bind">): JSX.Element {
  const title = t("Passwords and other settings");
  return (
    <details open={bind("settings").value !== ""}>
      <summary>{title}</summary>
      <TextArea aria-label={title} rows={2} placeholder={"user=oklog\npassword.file=/etc/oklog/es"} {...bind("settings")} />
    </details>
  );
}
