import type { ComponentChild } from 'preact';
import type { AccessAction } from '../../protocol/foundation/actions.ts';
import { t } from '../text/text.ts';
import { ConfirmDialog } from './confirm-dialog.tsx';
import { openDialog } from './dialog.tsx';
import { IfAllowed } from './if-allowed.tsx';

interface DeleteProps {
  readonly deletes: AccessAction;
  /** The title and description of the delete confirmation. */
  readonly title: string;
  readonly description: string;
  readonly onDelete: () => Promise<void>;
}

interface EditAndDeleteProps extends DeleteProps {
  readonly edits: AccessAction;
  /** Renders the edit dialog. Undefined hides the Edit button. */
  readonly edit: (() => ComponentChild) | undefined;
}

/** The Delete button of a table row. It asks for confirmation. */
export function DeleteButton({ deletes, title, description, onDelete }: DeleteProps) {
  const ask = () => (
    <ConfirmDialog title={title} action={t('action.delete')} description={description} onSubmit={onDelete} />
  );
  return (
    <IfAllowed permission={deletes}>
      <button type="button" class="danger" onClick={() => openDialog(ask)}>
        {t('action.delete')}
      </button>
    </IfAllowed>
  );
}

/** The Edit and Delete buttons of a table row. */
export const EditAndDelete = ({ edits, edit, ...deletion }: EditAndDeleteProps) => (
  <>
    {edit !== undefined && (
      <IfAllowed permission={edits}>
        <button type="button" onClick={() => openDialog(edit)}>
          {t('action.edit')}
        </button>
      </IfAllowed>
    )}
    <DeleteButton {...deletion} />
  </>
);
