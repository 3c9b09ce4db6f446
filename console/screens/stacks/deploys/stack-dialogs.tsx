import { useState } from 'preact/hooks';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { isDeployedFromSource } from '../../../../protocol/stacks/stack-parts.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { goTo } from '../../../store/router.ts';
import { binText } from '../../../text/bin-text.ts';
import { forkText } from '../../../text/fork-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { KeptDatabases } from '../../data/databases/links-panel.tsx';
import { reviewRollback } from './review.ts';
import { ReviewDialog } from './review-dialog.tsx';

/** Returns a stack to an earlier deploy, and opens the operation. */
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

/** Moves a stack to the bin or deletes it, optionally with its volumes, and opens the operation. */
export function RemoveDialog({ stack }: { readonly stack: Stack }) {
  const { name, preview, fork, others = [] } = stack;
  const [volumes, setVolumes] = useState(false);
  const [purge, setPurge] = useState(false);
  const [sourceOnly, setSourceOnly] = useState(false);
  const isCopy = (preview ?? fork) !== undefined;
  const isAtOnce = isCopy || purge || sourceOnly;
  const description = isAtOnce ? stackText('removeDescription') : binText('moveDescription');
  return (
    <ConfirmDialog
      title={stackText('removeTitle', { name })}
      action={t('kind.stack-remove')}
      description={fork ? forkText('removeDescription') : description}
      name={name}
      onSubmit={async () => {
        const { id } = await call('deleteStack', { params: { stack: name }, query: { volumes, purge, sourceOnly } });
        goTo(linkTo(['operations', id]));
      }}
    >
      {!fork && <CheckField label={stackText('removeVolumes')} isChecked={volumes} onCheck={setVolumes} />}
      {!isCopy && <CheckField label={binText('skip')} isChecked={purge} onCheck={setPurge} />}
      {!isCopy && isDeployedFromSource(stack) && others.length > 0 && (
        <CheckField label={binText('sourceOnly')} isChecked={sourceOnly} onCheck={setSourceOnly} />
      )}
      {!isCopy && isAtOnce && <KeptDatabases stack={name} removesOthers={!sourceOnly} />}
    </ConfirmDialog>
  );
}
