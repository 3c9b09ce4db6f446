import { useState } from 'preact/hooks';
import type { StackSnapshot } from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { refresh, useAsync, useList } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { stackSnapshotText as text } from '../../../text/stack-snapshot-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { detailText, language, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { CheckField } from '../../../ui/check-field.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Field } from '../../../ui/field.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { sizeOf } from '../../storage/volumes/volume-table.tsx';
import { DialogButton } from '../builds/dialog-button.tsx';

type Props = { readonly snapshot: StackSnapshot };

const topics = ['volumes'] as const;
const keyOf = ({ id }: StackSnapshot) => id;
const timeOf = ({ createdAt }: StackSnapshot) => new Date(createdAt).toLocaleString(language.value);
const namesOf = (volumes: readonly { readonly stack: string; readonly volume: string }[]) =>
  volumes.map(({ stack, volume }) => `${stack}/${volume}`).join(', ');

/** Lists the snapshots of a stack, and takes, restores and deletes them. A stack without a source can only have earlier ones. */
export function StackSnapshotsPanel({ stack, hasSource }: { readonly stack: string; readonly hasSource: boolean }) {
  const snapshots = useList('listStackSnapshots', { params: { stack }, topics, keyOf });
  const columns: readonly Column<StackSnapshot>[] = [
    { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
    {
      label: t('volume.source'),
      cell: ({ releaseCommandOf: app }) => (app ? text('beforeReleaseCommand', { app }) : t('snapshot.origin.manual')),
    },
    { label: stackText('revision'), cell: ({ revision }) => (revision ? `#${revision.number}` : '–') },
    { label: t('nav.volumes'), cell: (snapshot) => <Contents snapshot={snapshot} /> },
    { label: t('column.size'), cell: sizeOf, isNumber: true },
    {
      label: t('column.actions'),
      isActions: true,
      cell: (snapshot) => (
        <>
          <DialogButton permission="snapshot.restore" label={t('snapshot.restore')}>
            <RestoreDialog snapshot={snapshot} />
          </DialogButton>
          <DialogButton permission="snapshot.delete" label={t('snapshot.delete')}>
            <DeleteDialog snapshot={snapshot} />
          </DialogButton>
        </>
      ),
    },
  ];
  if (!hasSource && !snapshots.value?.length) return null;
  const actions = hasSource && (
    <DialogButton permission="snapshot.create" label={t('snapshot.create')}>
      <TakeDialog stack={stack} />
    </DialogButton>
  );
  return (
    <Panel title={t('snapshot.all')} isFlush actions={actions}>
      <ResourceView of={snapshots}>
        {(items) =>
          items.length === 0 ? (
            <Empty title={t('snapshot.none')}>{text('none')}</Empty>
          ) : (
            <Table caption={t('snapshot.all')} columns={columns} items={items.toReversed()} keyOf={keyOf} />
          )
        }
      </ResourceView>
    </Panel>
  );
}

function Contents({ snapshot: { members, missing, notices, lastBefore } }: Props) {
  const lines = [
    ...(missing.length > 0 ? [text('incomplete', { names: missing.join(', ') })] : []),
    ...(lastBefore ? [text('lastWithData')] : []),
    ...notices.map(detailText),
  ];
  return (
    <div class="wrap">
      {namesOf(members)}
      {lines.map((line) => (
        <div key={line} class="muted small">
          {line}
        </div>
      ))}
    </div>
  );
}

function TakeDialog({ stack }: { readonly stack: string }) {
  const [stop, setStop] = useState(false);
  const onSubmit = async (): Promise<void> => {
    const { id } = await call('createStackSnapshot', { params: { stack }, body: { stop } });
    goTo(linkTo(['operations', id]));
  };
  return (
    <ActionDialog title={stack} action={t('snapshot.create')} onSubmit={onSubmit}>
      <p>{text('takeDescription')}</p>
      <CheckField label={text('stop')} isChecked={stop} onCheck={setStop} />
    </ActionDialog>
  );
}

function RestoreDialog({ snapshot }: Props) {
  const { stack, id, members } = snapshot;
  const [choices, setChoices] = useState<Readonly<Record<string, string>>>({});
  const databases = members.flatMap((member) => (member.database ? `${member.stack}/${member.database.name}` : []));
  const chosen = (choice: string) => databases.filter((name) => choices[name] === choice);
  const request = {
    params: { stack, snapshot: id },
    body: { includeDatabases: chosen('include'), skipDatabases: chosen('skip') },
  };
  const plan = useAsync(JSON.stringify(request), (signal) => call('planStackRestore', { ...request, signal }));
  return (
    <ConfirmDialog
      title={id}
      action={t('kind.restore-stack')}
      description={text('restoreDescription', { time: timeOf(snapshot) })}
      name={stack}
      onSubmit={async () => goTo(linkTo(['operations', (await call('restoreStackSnapshot', request)).id]))}
    >
      {databases.map((name) => (
        <Field key={name} label={text('database', { name })}>
          {(inputProps) => (
            <select
              {...inputProps}
              value={choices[name] ?? 'restoreIfOwn'}
              onChange={(event) => setChoices({ ...choices, [name]: event.currentTarget.value })}
            >
              {(['restoreIfOwn', 'include', 'skip'] as const).map((choice) => (
                <option key={choice} value={choice}>
                  {text(choice)}
                </option>
              ))}
            </select>
          )}
        </Field>
      ))}
      <ResourceView of={plan}>
        {({ volumes, errors, notices }) => (
          <>
            {errors.length === 0 && <p class="wrap">{text('replaces', { names: namesOf(volumes) })}</p>}
            <Notices of={[...errors, ...notices]} />
          </>
        )}
      </ResourceView>
    </ConfirmDialog>
  );
}

function DeleteDialog({ snapshot }: Props) {
  const onSubmit = async (): Promise<void> => {
    await call('deleteStackSnapshot', { params: { stack: snapshot.stack, snapshot: snapshot.id } });
    refresh('listStackSnapshots');
  };
  return (
    <ConfirmDialog
      title={snapshot.id}
      action={t('snapshot.delete')}
      description={t('snapshot.deleteDescription', { time: timeOf(snapshot) })}
      name={snapshot.stack}
      onSubmit={onSubmit}
    />
  );
}
