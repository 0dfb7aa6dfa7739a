// Makes the IDs in the open line clickable. A click finds every line that contains the ID.

import { findEverywhere } from "../../state/everywhere.ts";
import { idsIn } from "../../text/ids.ts";
import type { Decorator } from "../../text/line_view.tsx";
import { t } from "../../words/words.ts";
import { leftRight, moveFocus } from "../arrows.ts";
import { cancelOpening, unlessDoubleClick } from "../list/input.ts";

// These are not buttons or links, because text in those elements cannot be selected. If `hasTabStop` is true, the first
// ID is a tab stop, from which the arrow keys reach the others. The field table has its own buttons for the keyboard.
export const idLinks = (hasTabStop: boolean): Decorator => (text, from, to) =>
  idsIn(text, from, to).map(({ id, ...range }, i) => {
    const follow = () => findEverywhere({ kind: "and", text: id });
    const clicked = () => getSelection()?.isCollapsed !== false && unlessDoubleClick(follow);
    const pressed = (e: KeyboardEvent) => {
      moveFocus(e, leftRight, [...document.querySelectorAll<HTMLElement>(".whole .id-link")]);
      if (e.key !== "Enter" && e.key !== " ") return;
      e.preventDefault();
      follow();
    };
    const props = { title: t("Find all lines with this ID"), onClick: clicked, ...(hasTabStop && { tabindex: i === 0 ? 0 : -1, onKeyDown: pressed }) };
    return { ...range, wrap: (content) => <span class="id-link" role="button" onMouseDown={cancelOpening} {...props}>{content}</span> };
  });
