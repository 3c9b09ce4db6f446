import { useState } from 'preact/hooks';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { isDeployedFromSource, othersToConfirm } from '../../../../protocol/stack-parts.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useStack } from '../../../store/lists.ts';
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
export function RemoveDialog({ stack: opened }: { readonly stack: Stack }) {
  // The list of what is removed stays current while the dialog is open.
  const stack = useStack(opened.name).value ?? opened;
  const { name, preview, fork } = stack;
  const [hasVolumes, setVolumes] = useState(false);
  const [isKeeping, setKeeping] = useState(false);
  const hasSource = isDeployedFromSource(stack);
  const others = othersToConfirm(stack, hasVolumes);
  // Without a choice, the API refuses if an app was added that the list does not show.
  const choice = isKeeping ? 'keep' : others.length > 0 ? 'remove' : undefined;
  return (
    <ConfirmDialog
      title={stackText('removeTitle', { name })}
      action={t('kind.stack-remove')}
      description={fork ? forkText('removeDescription') : stackText('removeDescription')}
      name={name}
      onSubmit={async () => {
        const { id } = await call('deleteStack', {
          params: { stack: name },
          query: { volumes: hasVolumes, others: choice },
        });
        goTo(linkTo(['operations', id]));
      }}
    >
      {hasSource && !hasVolumes && !fork && <LostPasswords stack={name} />}
      {others.length > 0 && (
        <div class="column-tight">
          <p>{stackText(isKeeping ? 'others.kept' : hasSource ? 'others.removed' : 'others.all')}</p>
          <ul class="stack-others">
            {others.map((part) => (
              <li key={`${part.kind} ${part.name}`}>
                {stackText(`part.${part.kind}`)} <code class="wrap">{`${name}/${part.name}`}</code>
              </li>
            ))}
          </ul>
          {hasSource && <CheckField label={stackText('others.keep')} isChecked={isKeeping} onCheck={setKeeping} />}
        </div>
      )}
      {!preview && !fork && <KeptDatabases stack={name} removesOthers={choice === 'remove'} />}
      {!fork && <CheckField label={stackText('removeVolumes')} isChecked={hasVolumes} onCheck={setVolumes} />}
    </ConfirmDialog>
  );
}

/** Warns that the volumes of a template's stack may need the generated passwords that its removal deletes. */
function LostPasswords({ stack }: { readonly stack: string }) {
  const hasPasswords = useSource(stack).value?.template?.variables.some(({ kind }) => kind === 'generated');
  return hasPasswords ? <p class="note">{templateText('losesPasswords')}</p> : null;
}
