import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/names.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import { formatBytes, parseBytes, writeBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { edit } from '../../../api/edit.ts';
import { linkTo } from '../../../store/link.ts';
import { useApps, useStackRecords } from '../../../store/lists.ts';
import { refresh } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { EditAndDelete } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { QuantityField } from '../fields/quantity-field.tsx';
import { StackDefaultsPanel } from './stack-defaults-panel.tsx';

/** Shows the stacks with the defaults that they set for their apps, and the mesh-wide defaults. */
export const StacksTab = () => (
  <div class="column">
    <StackList />
    <StackDefaultsPanel />
  </div>
);

function StackList() {
  const result = useStackRecords();
  const { value: apps = [] } = useApps();
  return (
    <ResourceView of={result}>
      {(stacks) => (
        <Panel
          title={t('stack.many')}
          isFlush
          actions={
            <IfAllowed permission="stack.put">
              <button type="button" onClick={() => openDialog(() => <EditStack />)}>
                {t('stack.create')}
              </button>
            </IfAllowed>
          }
        >
          {stacks.length === 0 ? (
            <Empty title={t('stack.none')}>{t('stack.noneDescription')}</Empty>
          ) : (
            <Table caption={t('stack.many')} columns={columns(apps)} items={stacks} keyOf={({ name }) => name} />
          )}
        </Panel>
      )}
    </ResourceView>
  );
}

const sizeCell = (bytes: number | undefined): string => (bytes === undefined ? '–' : formatBytes(bytes));
const sizeText = (bytes: number | undefined): string => (bytes === undefined ? '' : writeBytes(bytes));
const isSizeOrEmpty = (text: string): boolean => text.trim() === '' || parseBytes(text) !== undefined;

const columns = (apps: readonly App[]): readonly Column<StackRecord>[] => [
  { label: t('deploy.stack'), cell: ({ name }) => <a href={linkTo(['apps'], { q: `${name}/` })}>{name}</a> },
  { label: t('nav.apps'), isNumber: true, cell: ({ name }) => apps.filter(({ stack }) => stack === name).length },
  {
    label: t('stack.memory'),
    isNumber: true,
    cell: ({ defaultMemoryBytes }) => sizeCell(defaultMemoryBytes),
  },
  { label: t('stack.reservation'), isNumber: true, cell: (stack) => sizeCell(stack.defaultMemoryReservationBytes) },
  { label: t('column.description'), cell: ({ description }) => <span class="wrap">{description ?? ''}</span> },
  { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (stack) => (
      <EditAndDelete
        edits="stack.put"
        deletes="stack.discard"
        edit={() => <EditStack stack={stack} />}
        title={t('stack.deleteTitle', { name: stack.name })}
        description={t('stack.deleteDescription')}
        onDelete={async () => {
          await call('deleteStackRecord', { params: { stack: stack.name } });
          refresh('listStackRecords');
        }}
      />
    ),
  },
];

/** Returns the fields that the dialog edits. Null means that the stack sets no value. */
const shownOf = (stack: StackRecord) => ({
  description: stack.description ?? '',
  defaultMemoryBytes: stack.defaultMemoryBytes ?? null,
  defaultMemoryReservationBytes: stack.defaultMemoryReservationBytes ?? null,
});

function EditStack({ stack }: { readonly stack?: StackRecord }) {
  const [name, setName] = useState(stack?.name ?? '');
  const [description, setDescription] = useState(stack?.description ?? '');
  const [memory, setMemory] = useState(sizeText(stack?.defaultMemoryBytes));
  const [reservation, setReservation] = useState(sizeText(stack?.defaultMemoryReservationBytes));
  return (
    <ActionDialog
      title={stack === undefined ? t('stack.create') : t('stack.editTitle', { name })}
      action={t('action.save')}
      canSubmit={isName(name) && isSizeOrEmpty(memory) && isSizeOrEmpty(reservation)}
      onSubmit={async () => {
        const typed = {
          description: description.trim(),
          defaultMemoryBytes: parseBytes(memory) ?? null,
          defaultMemoryReservationBytes: parseBytes(reservation) ?? null,
        };
        if (stack === undefined) await call('putStack', { params: { stack: name }, body: typed });
        else await edit('putStack', { stack: name }, shownOf(stack), typed);
        refresh('listStackRecords');
      }}
    >
      <TextField
        label={t('form.name')}
        error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
        value={name}
        isReadOnly={stack !== undefined}
        onText={setName}
      />
      <TextField label={t('column.description')} value={description} onText={setDescription} />
      <QuantityField
        unit="size"
        label={t('stack.memory')}
        hint={t('stack.memoryHint')}
        error={isSizeOrEmpty(memory) ? undefined : t('form.invalid')}
        placeholder="256m"
        value={memory}
        onText={setMemory}
      />
      <QuantityField
        unit="size"
        label={t('stack.reservation')}
        hint={t('stack.reservationHint')}
        error={isSizeOrEmpty(reservation) ? undefined : t('form.invalid')}
        placeholder="128m"
        value={reservation}
        onText={setReservation}
      />
    </ActionDialog>
  );
}
