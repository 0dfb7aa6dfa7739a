// Shows multi-line text, and collapses repetitive stack frames unless they contain a match.

import type { JSX } from "preact";
import { LineText, type Decorator } from "../../text/line_view.tsx";
import { overlaps } from "../../text/ranges.ts";
import { folded } from "../../text/stack.ts";
import { t } from "../../words/words.ts";

interface FramesProps {
  text: string;
  from?: number;
  to: number;
  marks?: readonly number[];
  decorate?: Decorator;
}

export function Frames({ text, from = 0, to, marks = [], decorate }: FramesProps): JSX.Element {
  const parts = folded(text.slice(from, to)).map(({ packages, ...part }) => {
    const span = [from + part.from, from + part.to] as const;
    const lines = <LineText text={text} from={span[0]} to={span[1]} ranges={marks} decorate={decorate} broken />;
    if (packages.length === 0) return lines;
    return (
      <details class="frames" open={overlaps(marks, span)}>
        <summary>
          {t("{n} more frames", { n: packages.length })} · <LineText text={[...new Set(packages)].slice(0, 4).join(", ")} />
        </summary>
        {lines}
      </details>
    );
  });
  return <>{parts}</>;
}
