import { useState } from 'preact/hooks';
import type { SshKey } from '../../../../protocol/schemas/inspection/ssh.ts';
import { call } from '../../../api/client.ts';
import { can, me } from '../../../store/permissions.ts';
import { useItem, useList } from '../../../store/resource.ts';
import { sshText } from '../../../text/ssh-text.ts';
import { t } from '../../../text/text.ts';
import { userText } from '../../../text/user-text.ts';
import { Age } from '../../../ui/age.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { Copyable } from '../../../ui/copy-button.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Empty, Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { DialogButton } from './parts.tsx';

/** Lists the SSH keys that the user may revoke. */
export function SshKeysPanel() {
  const keys = useList('listSshKeys', { topics: ['members'], keyOf: ({ id }) => id });
  const actions = (me.value?.signedInWith !== undefined || can('ssh-key.add')) && (
    <DialogButton label={sshText('add')}>
      <NewKey />
    </DialogButton>
  );
  return (
    <Panel title={sshText('keys')} actions={actions} isFlush>
      <ResourceView of={keys}>
        {(all) =>
          all.length === 0 ? (
            <Empty title={sshText('noKeys')} />
          ) : (
            <Table caption={sshText('keys')} columns={columns()} items={all} keyOf={({ id }) => id} />
          )
        }
      </ResourceView>
    </Panel>
  );
}

/** Shows how to connect, and the host key to expect. */
export function SshServerPanel() {
  const hostKey = useItem('getSshHostKey', { topics: ['members'] });
  const actions = can('ssh-host-key.set') && (
    <DialogButton label={sshText('rotate')} tone="danger">
      <ConfirmDialog
        title={sshText('rotate')}
        action={sshText('rotate')}
        description={sshText('rotateDescription')}
        onSubmit={() => call('rotateSshHostKey', { body: {} })}
      />
    </DialogButton>
  );
  return (
    <Panel title={sshText('server')} actions={actions}>
      <ResourceView of={hostKey}>
        {({ fingerprint }) => (
          <Facts
            facts={[
              [
                sshText('command'),
                <Copyable value={`ssh -p 7423 STACK/APP/0@${location.hostname}`} name={sshText('command')} />,
              ],
              [sshText('hostKey'), <Copyable value={fingerprint} name={sshText('hostKey')} />],
            ]}
          />
        )}
      </ResourceView>
    </Panel>
  );
}

const columns = (): readonly Column<SshKey>[] => [
  { label: t('form.name'), cell: ({ name }) => name },
  { label: userText('user'), cell: ({ owner }) => owner },
  { label: sshText('fingerprint'), cell: ({ fingerprint }) => <code>{fingerprint}</code> },
  { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
  {
    label: t('column.actions'),
    isActions: true,
    cell: ({ id, name }) => (
      <DialogButton label={t('token.revoke')} tone="danger">
        <ConfirmDialog
          title={userText('revokeTitle', { name })}
          action={t('token.revoke')}
          description={sshText('revokeDescription')}
          onSubmit={() => call('revokeSshKey', { params: { sshKey: id } })}
        />
      </DialogButton>
    ),
  },
];

function NewKey() {
  const [publicKey, setPublicKey] = useState('');
  const [name, setName] = useState('');
  const isPrivate = /PRIVATE KEY|^PuTTY/.test(publicKey);
  return (
    <ActionDialog
      title={sshText('add')}
      action={t('action.save')}
      canSubmit={publicKey.trim() !== '' && !isPrivate}
      onSubmit={() => call('addSshKey', { body: { publicKey, name: name || undefined } })}
    >
      <TextField
        label={sshText('publicKey')}
        hint={sshText('publicKeyHint')}
        error={isPrivate ? sshText('privateKey') : undefined}
        rows={4}
        value={publicKey}
        onText={setPublicKey}
      />
      <TextField label={t('form.name')} hint={sshText('nameHint')} value={name} onText={setName} />
    </ActionDialog>
  );
}
