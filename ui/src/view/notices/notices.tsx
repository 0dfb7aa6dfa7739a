// Renders the banner below the search bar. state/banner.ts decides which of its messages are shown.

import type { ComponentChildren, JSX } from "preact";
import { said } from "../../node/said.ts";
import { dismissBanner, expanded, pending, shownMessages, showsAlertCard, toggleBanner } from "../../state/banner.ts";
import { notices, type Notice } from "../../state/notices.ts";
import { narrow } from "../../state/settings.ts";
import { counted, t } from "../../words/words.ts";
import { ClusterLine } from "../cluster/cluster.tsx";
import { Button, withCode } from "../controls.tsx";
import { later } from "../dialogs/later.tsx";
import { FiringLine } from "../standing/firing.tsx";
import "./notices.css";

const detailsMax = 20;

const LinkedAlert = later(async () => (await import("../standing/card.tsx")).LinkedAlert);

export function AlertOfLink(): JSX.Element | null {
  return showsAlertCard.value ? <LinkedAlert /> : null;
}

// Notes use the "status" role, because screen readers interrupt the user for the "alert" role.
export function Banner(): JSX.Element {
  const [shown, more, open] = [shownMessages.value, pending.value.length - 1, expanded.value];
  const row = (about: string, content: ComponentChildren) => {
    const order = shown.findIndex((m) => m.about === about);
    return <div key={about} hidden={order < 0} style={{ order }}>{content}</div>;
  };
  const rows = (notes: boolean) => notices.value.filter((n) => (n.level === "note") === notes).map((n) => row(n.about, <NoticeLine {...n} />));
  const dismiss = () => {
    dismissBanner();
    document.getElementById("members")?.focus(); // The focus would otherwise be lost with the button.
  };
  const others = counted(more, "1 more message", "{n} more messages");
  return (
    <div id="banner" class={shown[0]?.level}>
      <div class={more > 0 && !open ? "messages merged" : "messages"}>
        <div id="notices">
          <div role="alert">{rows(false)}</div>
          <div role="status">{rows(true)}</div>
        </div>
        <div role="status">
          {row("cluster", <ClusterLine />)}
          {row("firing", <FiringLine />)}
        </div>
      </div>
      {more > 0 && (
        <Button id="expand" title={others} aria-expanded={open} onClick={toggleBanner}>
          {narrow.value ? `+${more}` : others} {open ? "▴" : "▾"}
        </Button>
      )}
      {shown.some((m) => m.rank > 0) && <Button id="dismiss" aria-label={t("Dismiss")} title={t("Dismiss")} onClick={dismiss} />}
    </div>
  );
}

function NoticeLine({ level, text, details = [], coded, action }: Notice): JSX.Element {
  const more = details.length - detailsMax;
  const why = (
    <ul>
      {details.slice(0, detailsMax).map((d) => <li>{withCode(said(coded?.get(d) ?? d))}</li>)}
      {more > 0 && <li>{t("and {n} more", { n: more })}</li>}
    </ul>
  );
  return (
    <div class={`notice ${level}`}>
      {details.length > 0 ? (
        <details>
          <summary>{text}</summary>
          {why}
        </details>
      ) : (
        <span>{withCode(text)}</span>
      )}
      {action && <Button onClick={action.act}>{action.text}</Button>}
    </div>
  );
}
