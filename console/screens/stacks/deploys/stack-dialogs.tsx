import { useState } from 'preact/hooks';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { goTo } from '../../../store/router.ts';
import { forkText } from '../../../text/fork-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { templateText } from '../../../text/template-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { KeptDatabases } from '../../data/databases/links-panel.tsx';
import { reviewRollback } from './review.ts';
import { ReviewDialog } from './review-dialog.tsx';
import { useSource } from './source/use-stack-edits.ts';

/** Deploys an earlier revision of a stack, and opens the operation. */
export function RollbackDialog({ name, number }: { readonly name: string; readonly number: number }) {
  return (
    <ReviewDialog
      title={stackText('rollbackTitle', { name, number })}
      action={t('kind.rollback')}
      load={() => reviewRollback(name, number)}
    >
      <p>{stackText('rollbackDescription')}</p>
    </ReviewDialog>
  );
}

/** Removes a stack, optionally with its volumes, and opens the operation. */
export function RemoveDialog({ stack: { name, preview, fork } }: { readonly stack: Stack }) {
  const [hasVolumes, setVolumes] = useState(false);
  const hasPasswords = useSource(name).value?.template?.variables.some(({ kind }) => kind === 'generated');
  return (
    <ConfirmDialog
      title={stackText('removeTitle', { name })}
      action={t('kind.stack-remove')}
      description={fork ? forkText('removeDescription') : stackText('removeDescription')}
      name={name}
      onSubmit={async () => {
        const { id } = await call('deleteStack', { params: { stack: name }, query: { volumes: hasVolumes } });
        goTo(linkTo(['operations', id]));
      }}
    >
      {hasPasswords && !hasVolumes && !fork && <p class="note">{templateText('losesPasswords')}</p>}
      {!preview && !fork && <KeptDatabases stack={name} />}
      {!fork && <CheckField label={stackText('removeVolumes')} isChecked={hasVolumes} onCheck={setVolumes} />}
    </ConfirmDialog>
  );
}
