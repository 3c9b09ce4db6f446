import type { Database } from '../../../../protocol/schemas/data/database.ts';
import { databaseText } from '../../../text/database-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { DatabaseStatus, databaseHref, engineOf, nameOf, targetOf, useDatabases, useLinks } from './display.tsx';

/** Lists all databases. */
export function DatabasesTab() {
  const result = useDatabases();
  const links = Map.groupBy(useLinks().value ?? [], ({ database }) => nameOf(database));
  const columns: readonly Column<Database>[] = [
    { label: t('form.name'), cell: (database) => <a href={databaseHref(database)}>{nameOf(database)}</a> },
    { label: t('column.state'), cell: (database) => <DatabaseStatus of={database} /> },
    { label: databaseText('engine'), cell: engineOf },
    {
      label: databaseText('linkedTo'),
      cell: (database) => [...new Set(links.get(nameOf(database))?.map(targetOf))].join(', ') || '–',
    },
    { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
  ];
  return (
    <ResourceView of={result}>
      {(databases) => (
        <Panel title={t('database.many')} isFlush>
          {databases.length === 0 ? (
            <Empty title={databaseText('none')}>{databaseText('noneDescription')}</Empty>
          ) : (
            <Table caption={t('database.many')} columns={columns} items={databases} keyOf={nameOf} />
          )}
        </Panel>
      )}
    </ResourceView>
  );
}
