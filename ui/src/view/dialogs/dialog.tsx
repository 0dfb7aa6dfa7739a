// A modal dialog that closes when the user clicks its close button, presses Esc, or clicks outside it.
// It shows the open `panel`, and state/navigation.ts moves the focus when it closes.

import type { ComponentChildren, JSX } from "preact";
import { useCallback, useRef } from "preact/hooks";
import { closePanel } from "../../state/navigation.ts";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { Boundary } from "./boundary.tsx";
import "./dialog.css";

interface DialogProps {
  title: string;
  children: ComponentChildren;
}

export function Dialog({ title, children }: DialogProps): JSX.Element {
  const self = useRef<HTMLDialogElement | null>(null);
  // Refs are set before any effect runs, so the dialog is already open when its content moves the focus.
  const open = useCallback((dialog: HTMLDialogElement | null) => {
    self.current = dialog;
    dialog?.showModal();
  }, []);
  // The browser fires the "close" event later, when the user may already have opened another dialog. We therefore
  // close the panel immediately, and ignore the event if this dialog has been removed by then.
  const close = () => self.current && closePanel();
  return (
    <dialog
      ref={open}
      aria-label={title}
      onCancel={(e) => e.target === self.current && close()}
      onClose={close}
      onKeyDown={(e) => e.stopPropagation()}
      onClick={(e) => e.target === self.current && close()}
    >
      <div class="inside">
        <h2>{title}</h2>
        <Button class="close" aria-label={t("Close")} onClick={close}>×</Button>
        <Boundary>{children}</Boundary>
      </div>
    </dialog>
  );
}
