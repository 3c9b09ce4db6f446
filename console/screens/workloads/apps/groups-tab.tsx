import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/names.ts';
import type { OnOff } from '../../../../protocol/schemas/inspection/recording.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Group } from '../../../../protocol/schemas/workloads/group.ts';
import { formatBytes, parseBytes, writeBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { edit } from '../../../api/edit.ts';
import { linkTo } from '../../../store/link.ts';
import { useApps, useGroups, useShellSettings } from '../../../store/lists.ts';
import { refresh } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { EditAndDelete } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { QuantityField } from '../fields/quantity-field.tsx';
import { GroupDefaultsPanel } from './group-defaults-panel.tsx';

/** Shows the groups with the defaults that they set for their apps, and the mesh-wide defaults. */
export const GroupsTab = () => (
  <div class="stack">
    <GroupList />
    <GroupDefaultsPanel />
  </div>
);

function GroupList() {
  const result = useGroups();
  const { value: apps = [] } = useApps();
  const { value: settings } = useShellSettings();
  return (
    <ResourceView of={result}>
      {(groups) => (
        <Panel
          title={t('group.many')}
          isFlush
          actions={
            <IfAllowed permission="group.put">
              <button type="button" onClick={() => openDialog(() => <EditGroup />)}>
                {t('group.create')}
              </button>
            </IfAllowed>
          }
        >
          {groups.length === 0 ? (
            <Empty title={t('group.none')}>{t('group.noneDescription')}</Empty>
          ) : (
            <Table
              caption={t('group.many')}
              columns={columns(apps, settings?.recordShells)}
              items={groups}
              keyOf={({ name }) => name}
            />
          )}
        </Panel>
      )}
    </ResourceView>
  );
}

/** Labels the mesh-wide recording policy, which is undefined until it is loaded. */
const meshDefaultLabel = (policy: OnOff | undefined): string =>
  t('recording.meshDefault', { policy: policy === undefined ? '–' : t(`recording.${policy}`) });

const sizeCell = (bytes: number | undefined): string => (bytes === undefined ? '–' : formatBytes(bytes));
const sizeText = (bytes: number | undefined): string => (bytes === undefined ? '' : writeBytes(bytes));
const isSizeOrEmpty = (text: string): boolean => text.trim() === '' || parseBytes(text) !== undefined;

const columns = (apps: readonly App[], meshPolicy: OnOff | undefined): readonly Column<Group>[] => [
  { label: t('deploy.group'), cell: ({ name }) => <a href={linkTo(['apps'], { q: `${name}/` })}>{name}</a> },
  { label: t('nav.apps'), isNumber: true, cell: ({ name }) => apps.filter(({ group }) => group === name).length },
  {
    label: t('group.memory'),
    isNumber: true,
    cell: ({ defaultMemoryBytes }) => sizeCell(defaultMemoryBytes),
  },
  { label: t('group.reservation'), isNumber: true, cell: (group) => sizeCell(group.defaultMemoryReservationBytes) },
  {
    label: t('recording.policy'),
    cell: ({ recordShells }) =>
      recordShells === undefined ? (
        <span class="muted">{meshDefaultLabel(meshPolicy)}</span>
      ) : (
        <Status tone={recordShells === 'on' ? 'ok' : 'idle'}>{t(`recording.${recordShells}`)}</Status>
      ),
  },
  { label: t('column.description'), cell: ({ description }) => <span class="wrap">{description ?? ''}</span> },
  { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (group) => (
      <EditAndDelete
        edits="group.put"
        deletes="group.delete"
        edit={() => <EditGroup group={group} />}
        title={t('group.deleteTitle', { name: group.name })}
        description={t('group.deleteDescription')}
        onDelete={async () => {
          await call('deleteGroup', { params: { group: group.name } });
          refresh('listGroups');
        }}
      />
    ),
  },
];

/** Returns the fields that the dialog edits. Null means that the group sets no value. */
const shownOf = (group: Group) => ({
  description: group.description ?? '',
  defaultMemoryBytes: group.defaultMemoryBytes ?? null,
  defaultMemoryReservationBytes: group.defaultMemoryReservationBytes ?? null,
  recordShells: group.recordShells ?? null,
});

function EditGroup({ group }: { readonly group?: Group }) {
  const [name, setName] = useState(group?.name ?? '');
  const [description, setDescription] = useState(group?.description ?? '');
  const [memory, setMemory] = useState(sizeText(group?.defaultMemoryBytes));
  const [reservation, setReservation] = useState(sizeText(group?.defaultMemoryReservationBytes));
  const [policy, setPolicy] = useState<'' | OnOff>(group?.recordShells ?? '');
  const { value: settings } = useShellSettings();
  return (
    <ActionDialog
      title={group === undefined ? t('group.create') : t('group.editTitle', { name })}
      action={t('action.save')}
      canSubmit={isName(name) && isSizeOrEmpty(memory) && isSizeOrEmpty(reservation)}
      onSubmit={async () => {
        const typed = {
          description: description.trim(),
          defaultMemoryBytes: parseBytes(memory) ?? null,
          defaultMemoryReservationBytes: parseBytes(reservation) ?? null,
          recordShells: policy === '' ? null : policy,
        };
        if (group === undefined) await call('putGroup', { params: { group: name }, body: typed });
        else await edit('putGroup', { group: name }, shownOf(group), typed);
        refresh('listGroups');
      }}
    >
      <TextField
        label={t('form.name')}
        error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
        value={name}
        isReadOnly={group !== undefined}
        onText={setName}
      />
      <TextField label={t('column.description')} value={description} onText={setDescription} />
      <QuantityField
        unit="size"
        label={t('group.memory')}
        hint={t('group.memoryHint')}
        error={isSizeOrEmpty(memory) ? undefined : t('form.invalid')}
        placeholder="256m"
        value={memory}
        onText={setMemory}
      />
      <QuantityField
        unit="size"
        label={t('group.reservation')}
        hint={t('group.reservationHint')}
        error={isSizeOrEmpty(reservation) ? undefined : t('form.invalid')}
        placeholder="128m"
        value={reservation}
        onText={setReservation}
      />
      <ChoiceField
        label={t('recording.policy')}
        hint={t('recording.groupHint')}
        value={policy}
        choices={[
          { value: '', label: meshDefaultLabel(settings?.recordShells) },
          { value: 'on', label: t('recording.on') },
          { value: 'off', label: t('recording.off') },
        ]}
        onChoice={(value) => setPolicy(value as '' | OnOff)}
      />
    </ActionDialog>
  );
}
