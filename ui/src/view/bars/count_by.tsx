// Lists the "Count by" fields in the histogram's menu. Choosing one opens the Numbers tab, which offers all fields.

import type { JSX } from "preact";
import { groupableFields } from "../../state/fields.ts";
import { groupingFields } from "../../state/numeric_fields.ts";
import { changeView } from "../../state/view.ts";
import { LineText } from "../../text/line_view.tsx";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";

const offeredMax = 5;

export function CountBy(): JSX.Element {
  return (
    <>
      <h2>{t("Count by")}</h2>
      {[...groupingFields(groupableFields.value.filter((f) => f.lines > 0)).slice(0, offeredMax), ""].map((by) => (
        <Button key={by} class="choice" onClick={() => changeView({ tab: "numbers", stat: "count", by })}>
          <LineText text={by || `${t("others")} …`} />
        </Button>
      ))}
    </>
  );
}
