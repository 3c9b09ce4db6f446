import { signal } from '@preact/signals';
import { type ComponentChildren, h } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Problem } from '../../protocol/schemas/foundation/common.ts';
import { problemOf } from '../api/problem.ts';
import { useUnloadWarning } from '../store/use-unload-warning.ts';
import { t } from '../text/text.ts';
import { ProblemBox } from './problem-box.tsx';

type Content = () => ComponentChildren;

const shown = signal<Content | undefined>(undefined);
/** The dialog whose request is in flight. It cannot be closed until the request ends, because it has to show any error. */
const working = signal<Content | undefined>(undefined);

/** Opens a modal dialog, replacing the open one if there is one. */
export function openDialog(content: Content): void {
  shown.value = content;
}

export function closeDialog(): void {
  shown.value = undefined;
}

/** Renders the open dialog. The native `dialog` element traps the focus and restores it. */
export function DialogOutlet() {
  const content = shown.value;
  const ref = useRef<HTMLDialogElement>(null);
  /** Counts our `close()` calls whose `close` event has not fired yet. Another dialog may be open by the time it fires. */
  const pendingCloses = useRef(0);
  useEffect(() => {
    const dialog = ref.current;
    if (content !== undefined && dialog?.open === false) dialog.showModal();
    if (content !== undefined || dialog?.open !== true) return;
    pendingCloses.current += 1;
    dialog.close();
  }, [content]);
  const isBusy = (): boolean => content !== undefined && working.peek() === content;
  const onCancel = (event: Event): void => {
    if (isBusy()) event.preventDefault();
  };
  const onClose = (): void => {
    if (pendingCloses.current > 0) pendingCloses.current -= 1;
    // Browsers do not allow cancelling a second Escape in a row, so reopen the dialog.
    else if (isBusy()) ref.current?.showModal();
    else closeDialog();
  };
  // Close the dialog on navigation, for example with the browser's Back button.
  useEffect(() => {
    window.addEventListener('hashchange', closeDialog);
    return () => window.removeEventListener('hashchange', closeDialog);
  }, []);
  return (
    <dialog ref={ref} onCancel={onCancel} onClose={onClose} aria-labelledby="dialog-title">
      {/* Rendered as its own component, so that a dialog that replaces another starts with fresh state. */}
      {content !== undefined && h(content, null)}
    </dialog>
  );
}

/** An `onSubmit` returns this to keep the dialog open, because its fields show errors. */
export const STAY_OPEN = Symbol('stay open');

interface ActionDialogProps {
  readonly title: string;
  readonly action: string;
  readonly isDanger?: boolean;
  readonly isWide?: boolean;
  readonly canSubmit?: boolean;
  /** Sends the request. The dialog shows any error. If this opens another dialog, that one replaces it. */
  readonly onSubmit: () => Promise<unknown>;
  readonly children?: ComponentChildren;
}

/** A dialog that confirms an action. If the action fails, it stays open and shows the error. */
export function ActionDialog({
  title,
  action,
  isDanger,
  isWide,
  canSubmit = true,
  onSubmit,
  children,
}: ActionDialogProps) {
  const isBusy = working.value !== undefined && working.value === shown.value;
  const [problem, setProblem] = useState<Problem>();
  const [isEdited, setEdited] = useState(false);
  useUnloadWarning(isEdited && !isBusy);
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    const asked = shown.peek();
    working.value = asked;
    setProblem(undefined);
    try {
      const result = await onSubmit();
      if (result !== STAY_OPEN && shown.peek() === asked) closeDialog();
    } catch (error) {
      setProblem(problemOf(error));
    } finally {
      if (working.peek() === asked) working.value = undefined;
    }
  };
  return (
    <form
      class={isWide ? 'is-wide' : undefined}
      onInput={() => setEdited(true)}
      onSubmit={(event) => void submit(event)}
    >
      <h2 id="dialog-title">{title}</h2>
      {children}
      {problem !== undefined && <ProblemBox problem={problem} />}
      <footer>
        <button type="button" disabled={isBusy} onClick={closeDialog}>
          {t('action.cancel')}
        </button>
        <button type="submit" class={isDanger ? 'danger' : 'primary'} disabled={isBusy || !canSubmit}>
          {isBusy ? t('state.working') : action}
        </button>
      </footer>
    </form>
  );
}
