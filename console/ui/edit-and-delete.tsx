import type { ComponentChild } from 'preact';
import type { AccessAction } from '../../protocol/actions.ts';
import { t } from '../text/text.ts';
import { ConfirmDialog } from './confirm-dialog.tsx';
import { openDialog } from './dialog.tsx';
import { IfAllowed } from './if-allowed.tsx';

interface Props {
  readonly edits: AccessAction;
  readonly deletes: AccessAction;
  readonly edit: () => ComponentChild;
  /** The title and description of the delete confirmation. */
  readonly title: string;
  readonly description: string;
  readonly onDelete: () => Promise<void>;
}

/** The Edit and Delete buttons of a table row. */
export function EditAndDelete({ edits, deletes, edit, title, description, onDelete }: Props) {
  const ask = () => (
    <ConfirmDialog title={title} action={t('action.delete')} description={description} onSubmit={onDelete} />
  );
  return (
    <>
      <IfAllowed permission={edits}>
        <button type="button" onClick={() => openDialog(edit)}>
          {t('action.edit')}
        </button>
      </IfAllowed>
      <IfAllowed permission={deletes}>
        <button type="button" class="danger" onClick={() => openDialog(ask)}>
          {t('action.delete')}
        </button>
      </IfAllowed>
    </>
  );
}
