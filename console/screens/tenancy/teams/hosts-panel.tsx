import { useState } from 'preact/hooks';
import { PRIVATE_CLUSTER_LABEL } from '../../../../protocol/foundation/private-cluster.ts';
import { call } from '../../../api/client.ts';
import { useHosts } from '../../../store/lists.ts';
import { teamText } from '../../../text/team-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Badge } from '../../../ui/status.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { ConfirmButton, choicesOf, DialogButton, isMeshAdmin, ListPanel, roleIn, type TeamProps } from './parts.tsx';

/** Lists the hosts of a team's private clusters, and the requests that wait for a mesh admin. */
export function HostsPanel({ team }: TeamProps) {
  const isAdmin = roleIn(team) === 'admin';
  const clusters = team.owned.flatMap(({ kind, name }) => (kind === 'cluster' ? name : []));
  const label = teamText(isMeshAdmin() ? 'addHost' : 'requestHost');
  if (clusters.length === 0 && team.hosts.length === 0) return null;
  return (
    <ListPanel
      title={teamText('hosts')}
      empty={teamText('noHosts')}
      items={team.hosts}
      keyOf={({ cluster, hostId }) => `${cluster}/${hostId}`}
      actions={
        isAdmin &&
        clusters.length > 0 && (
          <DialogButton label={label}>
            <HostDialog label={label} clusters={clusters} />
          </DialogButton>
        )
      }
      columns={[
        { label: teamText('host'), cell: ({ hostName }) => hostName },
        { label: t('cluster.one'), cell: ({ cluster }) => cluster },
        {
          label: t('column.state'),
          cell: ({ isApproved }) => (
            <Badge tone={isApproved ? 'ok' : 'busy'}>{teamText(isApproved ? 'approved' : 'requested')}</Badge>
          ),
        },
        { label: t('column.by'), cell: ({ requestedBy }) => requestedBy },
      ]}
      rowActions={({ cluster, hostId: host, hostName, isApproved }) => (
        <>
          {!isApproved && isMeshAdmin() && (
            <ConfirmButton
              label={teamText('approve')}
              subject={hostName}
              description={teamText('hostHint')}
              onSubmit={() => call('addClusterHost', { params: { cluster, host } })}
            />
          )}{' '}
          {isAdmin && (
            <ConfirmButton
              label={teamText('remove')}
              subject={hostName}
              description={teamText('removeHostDescription')}
              onSubmit={() => call('removeClusterHost', { params: { cluster, host } })}
            />
          )}
        </>
      )}
    />
  );
}

function HostDialog({ label, clusters }: { readonly label: string; readonly clusters: readonly string[] }) {
  const hosts = (useHosts().value ?? []).flatMap(({ name, labels }) => (PRIVATE_CLUSTER_LABEL in labels ? [] : name));
  const [cluster, setCluster] = useState(clusters[0] ?? '');
  const [host, setHost] = useState('');
  return (
    <ActionDialog
      title={label}
      action={label}
      canSubmit={host !== ''}
      onSubmit={() => call('addClusterHost', { params: { cluster, host } })}
    >
      <ChoiceField label={t('cluster.one')} value={cluster} choices={choicesOf(clusters)} onChoice={setCluster} />
      <ChoiceField
        label={teamText('host')}
        hint={teamText('hostHint')}
        value={host}
        choices={choicesOf(['', ...hosts])}
        onChoice={setHost}
      />
    </ActionDialog>
  );
}
