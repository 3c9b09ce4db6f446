import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { t } from '../text/text.ts';
import { ActionDialog } from './dialog.tsx';
import { TextField } from './text-field.tsx';

interface ConfirmDialogProps {
  readonly title: string;
  readonly action: string;
  readonly description: string;
  /** A name that the user must type to confirm an irreversible action. */
  readonly name?: string | undefined;
  readonly onSubmit: () => Promise<unknown>;
  /** Extra content below the description. */
  readonly children?: ComponentChildren;
}

/** Asks the user to confirm a destructive action. */
export function ConfirmDialog({ title, action, description, name, onSubmit, children }: ConfirmDialogProps) {
  const [typed, setTyped] = useState('');
  return (
    <ActionDialog
      title={title}
      action={action}
      isDanger
      canSubmit={name === undefined || typed === name}
      onSubmit={onSubmit}
    >
      <p>{description}</p>
      {children}
      {name !== undefined && <TextField label={t('form.typeName', { name })} value={typed} onText={setTyped} />}
    </ActionDialog>
  );
}
