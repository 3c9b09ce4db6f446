import { useState } from 'preact/hooks';
import type { Upstream } from '../../../../protocol/schemas/images/image.ts';
import { call } from '../../../api/client.ts';
import { changesOf } from '../../../api/edit.ts';
import { me } from '../../../store/permissions.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { EditAndDelete } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { TextField } from '../../../ui/text-field.tsx';

const HOST = /^[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?(?::[0-9]{1,5})?$/;
const URL = /^https?:\/\/[^/?#@]+(\/[A-Za-z0-9._~%/-]*)?$/;

const keyOf = ({ host, team = '' }: Upstream): string => `${host} ${team}`;

/** Returns the teams in which the user is an admin. The empty name stands for the mesh admins. */
const managedOwners = (): readonly string[] => [
  ...(me.value?.role === 'admin' ? [''] : []),
  ...(me.value?.teams ?? []).flatMap(({ team, role }) => (role === 'admin' ? team : [])),
];

/** Lists the upstream registries that have a custom URL or credentials. Passwords are write-only. */
export function RegistriesTab() {
  const result = useList('listUpstreams', { topics: ['images'], keyOf });
  return (
    <ResourceView of={result}>
      {(upstreams) => (
        <Panel
          title={t('upstream.many')}
          isFlush
          actions={
            <IfAllowed permission="upstream.put">
              <button type="button" onClick={() => openDialog(() => <EditUpstream />)}>
                {t('upstream.add')}
              </button>
            </IfAllowed>
          }
        >
          {upstreams.length === 0 ? (
            <Empty icon="images" title={t('upstream.none')}>
              {t('upstream.noneDescription')}
            </Empty>
          ) : (
            <Table caption={t('upstream.many')} columns={columns()} items={upstreams} keyOf={keyOf} />
          )}
        </Panel>
      )}
    </ResourceView>
  );
}

const columns = (): readonly Column<Upstream>[] => [
  { label: t('upstream.one'), cell: ({ host }) => <strong>{host}</strong> },
  { label: t('upstream.url'), cell: ({ host, url }) => <span class="wrap">{url ?? `https://${host}`}</span> },
  {
    label: t('upstream.login'),
    cell: ({ hasLogin, username }) => (hasLogin ? (username ?? t('upstream.hasLogin')) : t('upstream.anonymous')),
  },
  {
    label: t('images.owner'),
    cell: ({ team, isShared }) => team ?? t(isShared ? 'upstream.shared' : 'images.meshAdmins'),
  },
  { label: t('column.changed'), cell: ({ updatedAt }) => <Age at={updatedAt} /> },
  { label: t('column.by'), cell: ({ updatedBy }) => updatedBy },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (upstream) =>
      managedOwners().some((owner) => owner === '' || owner === upstream.team) && (
        <EditAndDelete
          edits="upstream.put"
          deletes="upstream.delete"
          edit={() => <EditUpstream upstream={upstream} />}
          title={t('upstream.deleteTitle', { host: upstream.host })}
          description={t('upstream.deleteDescription')}
          onDelete={async () => {
            await call('deleteUpstream', { params: { host: upstream.host }, query: { team: upstream.team } });
            refresh('listUpstreams');
          }}
        />
      ),
  },
];

function EditUpstream({ upstream }: { readonly upstream?: Upstream }) {
  const [host, setHost] = useState(upstream?.host ?? '');
  const [url, setUrl] = useState(upstream?.url ?? '');
  const [username, setUsername] = useState(upstream?.username ?? '');
  const [password, setPassword] = useState('');
  const [team, setTeam] = useState((upstream === undefined ? managedOwners()[0] : upstream.team) ?? '');
  const [isShared, setShared] = useState(upstream?.isShared === true);
  const isHost = HOST.test(host);
  const isUrl = url.trim() === '' || URL.test(url.trim());
  return (
    <ActionDialog
      title={upstream === undefined ? t('upstream.add') : host}
      action={t('action.save')}
      canSubmit={isHost && isUrl}
      onSubmit={async () => {
        const typed = { url: url.trim() || null, username: username.trim() || null };
        const body = {
          ...changesOf({ url: upstream?.url ?? null, username: upstream?.username ?? null }, typed),
          ...(team === '' && changesOf({ isShared: upstream?.isShared === true }, { isShared })),
          // An empty password keeps the stored one, unless the username is cleared too.
          ...(password === '' ? (username.trim() === '' ? { password: null } : {}) : { password }),
        };
        await call('putUpstream', { params: { host }, query: { team: team || undefined }, body });
        refresh('listUpstreams');
      }}
    >
      <TextField
        label={t('upstream.one')}
        hint={t('upstream.hostHint')}
        error={host === '' || isHost ? undefined : t('form.invalid')}
        placeholder="registry.example.com"
        value={host}
        isReadOnly={upstream !== undefined}
        onText={setHost}
      />
      <TextField
        label={t('upstream.url')}
        hint={t('upstream.urlHint')}
        error={isUrl ? undefined : t('form.invalid')}
        placeholder="http://10.0.0.5:5000"
        value={url}
        onText={setUrl}
      />
      <TextField label={t('upstream.username')} value={username} onText={setUsername} />
      <TextField
        label={t('upstream.password')}
        hint={t(upstream?.hasLogin ? 'upstream.passwordKept' : 'upstream.passwordHint')}
        isSecret
        value={password}
        onText={setPassword}
      />
      <TextField
        label={t('images.owner')}
        hint={t('upstream.teamHint')}
        value={team}
        isReadOnly={upstream !== undefined}
        onText={setTeam}
      />
      {team === '' && <CheckField label={t('upstream.share')} isChecked={isShared} onCheck={setShared} />}
    </ActionDialog>
  );
}
