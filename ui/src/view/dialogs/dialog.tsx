// A modal dialog that closes when the user clicks its close button, presses Esc, or clicks outside it.

import type { ComponentChildren, JSX } from "preact";
import { useCallback, useRef } from "preact/hooks";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import "./dialog.css";

interface DialogProps {
  title: string;
  onclose: () => void;
  children: ComponentChildren;
}

export function Dialog({ title, onclose, children }: DialogProps): JSX.Element {
  const self = useRef<HTMLDialogElement | null>(null);
  // Refs are set before any effect runs, so the dialog is already open when its content moves the focus.
  const open = useCallback((dialog: HTMLDialogElement | null) => {
    self.current = dialog;
    dialog?.showModal();
  }, []);
  // The browser fires the "close" event later, when the user may already have opened another dialog. We therefore
  // call `onclose` immediately, and ignore the event if this dialog has been removed by then.
  const close = () => {
    if (!self.current) return;
    self.current.close(); // This restores the focus.
    onclose();
  };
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
        {children}
      </div>
    </dialog>
  );
}
