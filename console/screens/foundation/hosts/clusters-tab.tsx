import { useState } from 'preact/hooks';
import { parseConstraint, writeConstraint } from '../../../../protocol/foundation/constraints.ts';
import { isName } from '../../../../protocol/foundation/names.ts';
import type { Cluster } from '../../../../protocol/schemas/foundation/cluster.ts';
import { call } from '../../../api/client.ts';
import { edit } from '../../../api/edit.ts';
import { eachLine } from '../../../format/rules.ts';
import { linkTo } from '../../../store/link.ts';
import { useClusters } from '../../../store/lists.ts';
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
import { ConstraintRows } from '../../workloads/fields/common-rows.tsx';

/** Lists the clusters, which are named sets of hosts selected by labels. */
export function ClustersTab() {
  const result = useClusters();
  return (
    <ResourceView of={result}>
      {(clusters) => (
        <Panel
          title={t('cluster.many')}
          isFlush
          actions={
            <IfAllowed permission="cluster.put">
              <button type="button" onClick={() => openDialog(() => <EditCluster />)}>
                {t('cluster.create')}
              </button>
            </IfAllowed>
          }
        >
          {clusters.length === 0 ? (
            <Empty icon="hosts" title={t('cluster.none')}>
              {t('cluster.noneDescription')}
            </Empty>
          ) : (
            <Table caption={t('cluster.many')} columns={columns()} items={clusters} keyOf={({ name }) => name} />
          )}
        </Panel>
      )}
    </ResourceView>
  );
}

const columns = (): readonly Column<Cluster>[] => [
  {
    label: t('cluster.one'),
    cell: ({ name }) => <a href={linkTo(['hosts'], { tab: 'capacity', cluster: name })}>{name}</a>,
  },
  {
    label: t('cluster.rules'),
    cell: ({ selector }) =>
      selector.length === 0 ? (
        t('operation.allHosts')
      ) : (
        <ul class="labels">
          {selector.map(writeConstraint).map((rule) => (
            <li key={rule}>{rule}</li>
          ))}
        </ul>
      ),
  },
  { label: t('column.description'), cell: ({ description }) => <span class="wrap">{description ?? ''}</span> },
  { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (cluster) => (
      <EditAndDelete
        edits="cluster.put"
        deletes="cluster.delete"
        edit={() => <EditCluster cluster={cluster} />}
        title={t('cluster.deleteTitle', { name: cluster.name })}
        description={t('cluster.deleteDescription')}
        onDelete={async () => {
          await call('deleteCluster', { params: { cluster: cluster.name } });
          refresh('listClusters');
        }}
      />
    ),
  },
];

function EditCluster({ cluster }: { readonly cluster?: Cluster }) {
  const [name, setName] = useState(cluster?.name ?? '');
  const [rules, setRules] = useState((cluster?.selector ?? []).map(writeConstraint).join('\n'));
  const [description, setDescription] = useState(cluster?.description ?? '');
  const [ratioText, setRatioText] = useState(String(cluster?.cpuOvercommit ?? ''));
  const ratio = Number(ratioText.trim() || 1);
  const isRatioValid = ratio >= 1 && ratio <= 16;
  const selector = eachLine(parseConstraint)(rules);
  return (
    <ActionDialog
      title={cluster === undefined ? t('cluster.create') : t('cluster.editTitle', { name })}
      action={t('action.save')}
      canSubmit={isName(name) && selector !== undefined && isRatioValid}
      onSubmit={async () => {
        const typed = {
          selector: selector ?? [],
          description: description.trim(),
          ...(ratio !== (cluster?.cpuOvercommit ?? 1) && { cpuOvercommit: ratio }),
        };
        if (cluster === undefined) await call('putCluster', { params: { cluster: name }, body: typed });
        else
          await edit(
            'putCluster',
            { cluster: name },
            {
              selector: cluster.selector,
              description: cluster.description ?? '',
              ...(cluster.cpuOvercommit && { cpuOvercommit: cluster.cpuOvercommit }),
            },
            typed,
          );
        refresh('listClusters');
      }}
    >
      <TextField
        label={t('form.name')}
        error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
        value={name}
        isReadOnly={cluster !== undefined}
        onText={setName}
      />
      <ConstraintRows
        label={t('cluster.rules')}
        hint={t('cluster.rulesHint')}
        error={selector === undefined ? t('form.invalid') : undefined}
        value={rules}
        onText={setRules}
      />
      <TextField
        label={t('cluster.overcommit')}
        hint={t('cluster.overcommitHint')}
        error={isRatioValid ? undefined : t('form.invalid')}
        placeholder="1"
        value={ratioText}
        onText={setRatioText}
      />
      <TextField label={t('column.description')} value={description} onText={setDescription} />
    </ActionDialog>
  );
}
