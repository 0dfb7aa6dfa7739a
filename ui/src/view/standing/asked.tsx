// Describes the search that is stored in a document, and shows the warnings about it.

import type { JSX } from "preact";
import { said } from "../../node/said.ts";
import { searchOf } from "../../search/question.ts";
import { useWarnings } from "../../state/loaded_panels.ts";
import { LineText } from "../../text/line_view.tsx";
import { wordsOf } from "../saved/describe.ts";

export function Asked({ question }: { question: string }): JSX.Element {
  return (
    <span class="asked">
      <LineText text={wordsOf(searchOf(question))} />
      {useWarnings(question)?.map((warning) => <span class="attention warning" role="status">{said(warning)}</span>)}
    </span>
  );
}
