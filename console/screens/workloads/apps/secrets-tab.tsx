import type { Secret } from '../../../../protocol/schemas/workloads/secret.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { EditAndDelete } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { SecretDialog } from './secret-dialog.tsx';

const nameOf = ({ stack, name }: Secret): string => `${stack}/${name}`;

/** Lists the secrets, in one panel per stack. */
export function SecretsTab() {
  const result = useList('listSecrets', { topics: ['apps'], keyOf: nameOf });
  return (
    <ResourceView of={result}>
      {(secrets) =>
        secrets.length === 0 ? (
          <Panel title={t('secret.many')} isFlush actions={<CreateButton stack="" />}>
            <Empty title={t('secret.none')}>{t('secret.noneDescription')}</Empty>
          </Panel>
        ) : (
          [...Map.groupBy(secrets, ({ stack }) => stack)].map(([stack, items]) => (
            <Panel key={stack} title={stack} isFlush actions={<CreateButton stack={stack} />}>
              <Table caption={t('secret.ofStack', { stack })} columns={columns()} items={items} keyOf={nameOf} />
            </Panel>
          ))
        )
      }
    </ResourceView>
  );
}

const CreateButton = ({ stack }: { readonly stack: string }) => (
  <IfAllowed permission="secret.set">
    <button type="button" onClick={() => openDialog(() => <SecretDialog stack={stack} />)}>
      {t('secret.create')}
    </button>
  </IfAllowed>
);

const AppLinks = ({ stack, apps }: Pick<Secret, 'stack' | 'apps'>) => (
  <ul class="row">
    {apps.map((app) => (
      <li key={app}>
        <a href={linkTo(['apps', stack, app])}>{app}</a>
      </li>
    ))}
  </ul>
);

const columns = (): readonly Column<Secret>[] => [
  { label: t('form.name'), cell: ({ name }) => <strong>{name}</strong> },
  { label: t('column.version'), cell: ({ version }) => `v${version}` },
  { label: t('secret.usedBy'), cell: (secret) => (secret.apps.length === 0 ? '–' : <AppLinks {...secret} />) },
  { label: t('column.changed'), cell: ({ updatedAt }) => <Age at={updatedAt} /> },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (secret) => (
      <EditAndDelete
        edits="secret.set"
        deletes="secret.delete"
        edit={() => <SecretDialog stack={secret.stack} secret={secret} />}
        title={t('secret.deleteTitle', { name: nameOf(secret) })}
        description={t('secret.deleteDescription')}
        onDelete={async () => {
          await call('deleteSecret', { params: { stack: secret.stack, secret: secret.name } });
          refresh('listSecrets');
        }}
      />
    ),
  },
];
