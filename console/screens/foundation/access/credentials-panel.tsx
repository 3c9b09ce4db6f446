import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/names.ts';
import type { Credential, Role } from '../../../../protocol/schemas/foundation/credential.ts';
import { call } from '../../../api/client.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { showSecret } from './show-secret.tsx';

const roles: readonly Role[] = ['guest', 'admin'];

/** Lists the API tokens and their roles. */
export function CredentialsPanel() {
  const credentials = useList('listCredentials', { topics: ['members'], keyOf: ({ id }) => id });
  return (
    <ResourceView of={credentials}>
      {(all) => (
        <Panel
          title={t('credential.many')}
          isFlush
          actions={
            <IfAllowed permission="credential.create">
              <button type="button" onClick={() => openDialog(() => <NewCredential />)}>
                {t('credential.create')}
              </button>
            </IfAllowed>
          }
        >
          <Table caption={t('credential.many')} columns={columns(all)} items={all} keyOf={({ id }) => id} />
        </Panel>
      )}
    </ResourceView>
  );
}

const columns = (all: readonly Credential[]): readonly Column<Credential>[] => {
  const admins = all.filter(({ role }) => role === 'admin').length;
  return [
    { label: t('credential.one'), cell: ({ id }) => id },
    {
      label: t('role.one'),
      cell: ({ role }) => <Status tone={role === 'admin' ? 'ok' : 'idle'}>{t(`role.${role}`)}</Status>,
    },
    { label: t('column.description'), cell: ({ description }) => <span class="wrap">{description ?? ''}</span> },
    { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
    {
      label: t('column.actions'),
      isActions: true,
      cell: ({ id, role }) => {
        const isLast = role === 'admin' && admins === 1;
        return (
          <IfAllowed permission="credential.revoke">
            <button
              type="button"
              class="danger"
              disabled={isLast}
              title={isLast ? t('credential.last') : undefined}
              onClick={() => openDialog(() => <Revoke id={id} />)}
            >
              {t('token.revoke')}
            </button>
          </IfAllowed>
        );
      },
    },
  ];
};

const Revoke = ({ id }: { readonly id: string }) => (
  <ConfirmDialog
    title={t('credential.revokeTitle', { name: id })}
    action={t('token.revoke')}
    description={t('credential.revokeDescription')}
    onSubmit={async () => {
      await call('revokeCredential', { params: { credential: id } });
      refresh('listCredentials');
    }}
  />
);

/** Creates an API token and shows it once. */
function NewCredential() {
  const [name, setName] = useState('');
  const [role, setRole] = useState<Role>('guest');
  const [description, setDescription] = useState('');
  const onSubmit = async (): Promise<void> => {
    const { token } = await call('createCredential', {
      body: { id: name, role, description: description.trim() || undefined },
    });
    refresh('listCredentials');
    showSecret(t('credential.created'), t('credential.createdDescription', { name }), token);
  };
  return (
    <ActionDialog
      title={t('credential.create')}
      action={t('credential.create')}
      canSubmit={isName(name)}
      onSubmit={onSubmit}
    >
      <TextField
        label={t('form.name')}
        error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
        value={name}
        onText={setName}
      />
      <ChoiceField
        label={t('role.one')}
        value={role}
        choices={roles.map((value) => ({ value, label: `${t(`role.${value}`)}: ${t(`role.${value}Description`)}` }))}
        onChoice={(value) => setRole(value as Role)}
      />
      <TextField label={t('column.description')} value={description} onText={setDescription} />
    </ActionDialog>
  );
}
