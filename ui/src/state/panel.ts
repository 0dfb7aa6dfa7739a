// Components open and close dialogs through these exports, and leave the history and the focus to navigation.ts.

export { closePanel, panel, type Panel } from "./navigation.ts";
