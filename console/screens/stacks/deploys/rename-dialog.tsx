import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/foundation/names.ts';
import type { Need } from '../../../api/approval-question.ts';
import { assumeApproval } from '../../../api/approvals.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useAsync } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { sourceText } from '../../../text/source-text.ts';
import { stackPageText } from '../../../text/stack-page-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { AssumedNeeds } from '../../tenancy/teams/needs.tsx';
import { StackPlanView } from './stack-plan-view.tsx';

/** Asks for the new name of a stack, and then shows the plan. */
export function RenameDialog({ stack, initial = '' }: { readonly stack: string; readonly initial?: string }) {
  const [name, setName] = useState(initial);
  return (
    <ActionDialog
      title={stackPageText('renameTitle', { stack })}
      action={stackText('plan')}
      canSubmit={isName(name) && name !== stack}
      onSubmit={async () => openDialog(() => <RenameReview stack={stack} name={name} />)}
    >
      <p>{stackPageText('renameHint')}</p>
      <TextField
        label={stackPageText('newName')}
        error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
        value={name}
        onText={setName}
      />
    </ActionDialog>
  );
}

function RenameReview({ stack, name }: { readonly stack: string; readonly name: string }) {
  const request = { params: { stack }, body: { name } };
  const plan = useAsync(`rename ${stack} ${name}`, async () => {
    const needs: Need[] = [];
    return { ...(await call('planStackRename', { ...request, approver: assumeApproval(needs) })), needs };
  });
  return (
    <ActionDialog
      title={stackPageText('renameReview', { stack, name })}
      action={stackPageText('rename')}
      canSubmit={plan.value !== undefined}
      onSubmit={async () => goTo(linkTo(['operations', (await call('renameStack', request)).id]))}
    >
      <div>
        <button type="button" onClick={() => openDialog(() => <RenameDialog stack={stack} initial={name} />)}>
          {sourceText('back')}
        </button>
      </div>
      <ResourceView of={plan}>
        {({ addresses, notices, needs }) => (
          <div class="column-tight">
            {addresses.map(({ from, to }) => (
              <code key={from} class="wrap">{`${from} → ${to}`}</code>
            ))}
            <AssumedNeeds needs={needs} />
            <StackPlanView plan={{ apps: [], seeds: [], notices }} />
          </div>
        )}
      </ResourceView>
    </ActionDialog>
  );
}
