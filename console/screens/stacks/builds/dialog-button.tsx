import type { ComponentChildren } from 'preact';
import type { AccessAction } from '../../../../protocol/foundation/actions.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';

interface DialogButtonProps {
  readonly permission: AccessAction;
  readonly label: string;
  readonly isPrimary?: boolean;
  /** The dialog. */
  readonly children: ComponentChildren;
}

/** A button that opens a dialog. Users without the permission do not see it. */
export const DialogButton = ({ permission, label, isPrimary, children }: DialogButtonProps) => (
  <IfAllowed permission={permission}>
    <button type="button" class={isPrimary ? 'primary' : undefined} onClick={() => openDialog(() => children)}>
      {label}
    </button>
  </IfAllowed>
);
