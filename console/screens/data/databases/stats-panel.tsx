import type { Database, DatabaseStats } from '../../../../protocol/schemas/data/database.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { useItem } from '../../../store/resource.ts';
import { databaseText } from '../../../text/database-text.ts';
import { t } from '../../../text/text.ts';
import { MessageText } from '../../../ui/message-text.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { paramsOf } from './display.tsx';

/** Shows a database's size, and for PostgreSQL its connections and replicas. */
export function StatsPanel({ database }: { readonly database: Database }) {
  const result = useItem('getDatabaseStats', { params: paramsOf(database), pollMs: 10_000 });
  return (
    <Panel title={databaseText('usage')}>
      <ResourceView of={result}>{(stats) => <Stats {...stats} />}</ResourceView>
    </Panel>
  );
}

function Stats({ sizeBytes, connections, maxConnections, replicas, problem }: DatabaseStats) {
  const used = maxConnections ? `${connections} / ${maxConnections}` : problem && <MessageText of={problem} />;
  const columns: Column<(typeof replicas)[number]>[] = [
    { label: t('form.name'), cell: ({ name }) => name },
    { label: t('host.one'), cell: ({ hostName }) => hostName },
    { label: t('replicaRole.one'), cell: ({ role }) => databaseText(`role.${role}`) },
    {
      label: databaseText('lag'),
      cell: ({ lagBytes, lagMs }) => (lagBytes === undefined ? '–' : `${formatBytes(lagBytes)}, ${lagMs} ms`),
    },
  ];
  return (
    <>
      <Facts
        facts={[
          [t('column.size'), sizeBytes === undefined ? '–' : formatBytes(sizeBytes)],
          ...(used ? [[databaseText('connections'), used] as const] : []),
        ]}
      />
      {replicas.length > 0 && (
        <Table
          caption={databaseText('lag')}
          columns={columns}
          items={replicas}
          keyOf={({ name, hostName }) => name + hostName}
        />
      )}
    </>
  );
}
