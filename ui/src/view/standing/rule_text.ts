import { count, text, texts } from "../../node/json.ts";
import { durationMs, ruleOf } from "../../standing/rule.ts";
import { lasting } from "../../words/quantities.ts";
import { joined, lineCount, number, t } from "../../words/words.ts";

// Describes a rule, for example as "more than 3 lines in 5 min · for each host · notifies hook.example.com".
export function ruleText(document: unknown): string {
  const who = texts(document, "notify").map(hostOf).join(", ");
  return joined(conditionText(document), who && t("notifies {who}", { who }));
}

export function conditionText(document: unknown): string {
  const { calc, overMs, forMs, minLines } = ruleOf(document);
  const [more, fewer, above] = [count(document, "more_than"), count(document, "fewer_than"), text(document, "above")];
  const time = lasting(overMs / 1000);
  const field = text(document, "by");
  const unseenMs = durationMs(text(document, "new"));
  const hours = texts(document, "during").join(", ");
  const zone = text(document, "zone") || "UTC";
  return joined(
    unseenMs > 0 && t("patterns not seen in {time}", { time: lasting(unseenMs / 1000) }),
    calc && [calc, above ? t("above") : t("below"), above || text(document, "below"), t("over"), time].join(" "),
    more !== undefined && t("more than {n} lines in {time}", { n: number(more), time }),
    fewer === 1 && t("no lines in {time}", { time }),
    fewer !== undefined && fewer > 1 && t("fewer than {n} lines in {time}", { n: number(fewer), time }),
    !!minLines && t("with at least {lines}", { lines: lineCount(minLines) }),
    forMs > 0 && t("for {time}", { time: lasting(forMs / 1000) }),
    field && t("for each {field}", { field }),
    hours && t("during {hours} ({zone})", { hours, zone }),
  );
}

// Returns only the host, because the rest of a webhook's URL may be secret.
function hostOf(address: string): string {
  if (address.startsWith("pagerduty:")) return "PagerDuty";
  return /^[\w+.-]+:\/\/(?:[^/@]*@)?([^/?#]+)/.exec(address)?.[1] ?? "…";
}
