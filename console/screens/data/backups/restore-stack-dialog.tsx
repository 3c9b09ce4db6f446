import { useState } from 'preact/hooks';
import type { OperationId } from '../../../../protocol/ids.ts';
import { isName } from '../../../../protocol/names.ts';
import type { StackBackupPlan, StackBackupRequest } from '../../../../protocol/schemas/data/stack-backup.ts';
import { call } from '../../../api/client.ts';
import { lines } from '../../../format/rules.ts';
import { formatDateTime } from '../../../format/time.ts';
import { linkTo } from '../../../store/link.ts';
import { useList } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { drillText as text } from '../../../text/drill-text.ts';
import { forkText } from '../../../text/fork-text.ts';
import { stackSnapshotText } from '../../../text/stack-snapshot-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { language, t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog, STAY_OPEN } from '../../../ui/dialog.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { asChoices, SecretNames } from '../../workloads/fields/common-rows.tsx';
import { ListField } from '../../workloads/fields/rows.tsx';
import { nameOf, useDatabases } from '../databases/display.tsx';

const timeOf = (at: string) => formatDateTime(at, language.value);

/** Asks how to restore a stack from an off-site backup, and then shows the plan. */
export function RestoreStackDialog({ stack, backup = '' }: { readonly stack: string; readonly backup?: string }) {
  const params = { stack };
  const backups = useList('listBackups', { query: { stack }, topics: ['volumes'], keyOf: ({ id }) => id });
  const [draft, setDraft] = useState({ backup, as: '', secrets: '', include: '', skip: '', allowMissing: false });
  const [errors, setErrors] = useState<StackBackupPlan['errors']>([]);
  const field = (name: 'as' | 'secrets' | 'include' | 'skip') => ({
    value: draft[name],
    onText: (value: string) => setDraft({ ...draft, [name]: value }),
  });
  const databases = asChoices(useDatabases().value?.map(nameOf) ?? []);
  const { as, allowMissing } = draft;
  const isValid = as === '' || isName(as);
  const review = async () => {
    const body: StackBackupRequest = {
      allowMissing,
      ...(draft.backup && { backup: draft.backup as OperationId }),
      ...(as
        ? { as, secrets: lines(draft.secrets) }
        : { includeDatabases: lines(draft.include), skipDatabases: lines(draft.skip) }),
    };
    const plan = await call('planStackBackupRestore', { params, body });
    setErrors(plan.errors);
    return plan.errors.length > 0 ? STAY_OPEN : openDialog(() => <PlanDialog stack={stack} body={body} plan={plan} />);
  };
  return (
    <ActionDialog
      title={`${text('restore')}: ${stack}`}
      action={stackText('plan')}
      canSubmit={isValid && Boolean(backup || backups.value?.length)}
      onSubmit={review}
    >
      {backup === '' && (
        <ResourceView of={backups}>
          {(items) =>
            items.length === 0 ? (
              <p>{text('noBackups')}</p>
            ) : (
              <ChoiceField
                label={text('backup')}
                value={draft.backup || (items[0]?.id ?? '')}
                choices={items.map(({ id, startedAt, target, provenStacks }) => ({
                  value: id,
                  label: [timeOf(startedAt), target, ...(provenStacks.includes(stack) ? [text('proven')] : [])].join(
                    ' · ',
                  ),
                }))}
                onChoice={(id) => setDraft({ ...draft, backup: id })}
              />
            )
          }
        </ResourceView>
      )}
      <TextField
        label={text('as')}
        hint={text('asHint')}
        error={isValid ? undefined : t('deploy.nameError')}
        {...field('as')}
      />
      {as ? (
        <SecretNames stack={stack} label={forkText('secrets')} hint={forkText('secretsHint')} {...field('secrets')} />
      ) : (
        <div class="form-grid">
          <ListField label={text('includeDatabases')} choices={databases} {...field('include')} />
          <ListField label={text('skipDatabases')} choices={databases} {...field('skip')} />
        </div>
      )}
      <CheckField
        label={text('allowMissing')}
        isChecked={allowMissing}
        onCheck={(isChecked) => setDraft({ ...draft, allowMissing: isChecked })}
      />
      <Notices of={errors} />
    </ActionDialog>
  );
}

interface PlanProps {
  readonly stack: string;
  readonly body: StackBackupRequest;
  readonly plan: StackBackupPlan;
}

function PlanDialog({ stack, body, plan: { backup, mode, startedAt, volumes, notices } }: PlanProps) {
  const onSubmit = async () => {
    const { id } = await call('restoreStackBackup', { params: { stack }, body: { ...body, backup } });
    goTo(linkTo(['operations', id]));
  };
  const names = volumes.map(({ stack, volume }) => `${stack}/${volume}`).join(', ');
  return (
    <ConfirmDialog
      title={stack}
      action={t('snapshot.restore')}
      description={text(`mode.${mode}`, { time: timeOf(startedAt) })}
      name={mode === 'fork' ? undefined : stack}
      onSubmit={onSubmit}
    >
      {names && <p class="wrap">{stackSnapshotText('replaces', { names })}</p>}
      <Notices of={notices} />
    </ConfirmDialog>
  );
}
