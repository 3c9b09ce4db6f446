import { useState } from 'preact/hooks';
import { t } from '../../../text/text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';

interface Props {
  readonly title: string;
  readonly action: string;
  readonly description: string;
  /** A name that the user must type to confirm. */
  readonly name?: string;
  readonly onDelete: (isForced: boolean) => Promise<unknown>;
}

/** Confirms the deletion of images. Images that an app version or another image references are deleted only if forced. */
export function DeleteDialog({ onDelete, ...asked }: Props) {
  const [isForced, setForced] = useState(false);
  return (
    <ConfirmDialog {...asked} onSubmit={() => onDelete(isForced)}>
      <label class="row check">
        <input type="checkbox" checked={isForced} onChange={({ currentTarget }) => setForced(currentTarget.checked)} />
        {t('images.force')}
      </label>
    </ConfirmDialog>
  );
}
