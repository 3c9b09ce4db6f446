import { useState } from 'preact/hooks';
import { parseReplicationTarget, replicationTargetText } from '../../../../protocol/images/replication-target.ts';
import type { Replication, ReplicationRequest } from '../../../../protocol/schemas/images/registry-storage.ts';
import { call } from '../../../api/client.ts';
import { refresh } from '../../../store/resource.ts';
import { storageText } from '../../../text/storage-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import { TextField } from '../../../ui/text-field.tsx';

const tones = { synced: 'ok', copying: 'busy', failing: 'bad' } as const;

interface ReplicationProps {
  readonly repository: string;
  readonly replication: Replication | undefined;
}

/** Shows the registry to which a repository is copied, with its progress and failures. */
export const ReplicationPanel = ({ repository, replication }: ReplicationProps) => (
  <Panel
    title={storageText('replication')}
    badge={<FeatureLabel of="image-replication" />}
    actions={<Actions repository={repository} replication={replication} />}
  >
    {replication === undefined ? (
      <p class="muted">{storageText('replicationOff')}</p>
    ) : (
      <Progress replication={replication} />
    )}
  </Panel>
);

async function save(repository: string, replication: ReplicationRequest | null): Promise<void> {
  await call('changeRepository', { params: { repository }, body: { replication } });
  refresh('getRepository');
}

function Progress({ replication }: { readonly replication: Replication }) {
  const { state, copiedTags, pendingTags, lastCopiedAt, failures } = replication;
  return (
    <>
      <Facts
        facts={[
          [storageText('target'), replicationTargetText(replication)],
          [
            storageText('state'),
            <Status key="state" tone={tones[state]}>
              {storageText(state)}
            </Status>,
          ],
          [storageText('copiedTags'), `${copiedTags}/${copiedTags + pendingTags}`],
          [storageText('lastCopy'), lastCopiedAt === undefined ? '–' : <Age at={lastCopiedAt} />],
        ]}
      />
      {failures.map((failure) => (
        <p key={failure.tag}>
          {failure.tag && <code>{failure.tag}</code>} <MessageText of={failure} />
        </p>
      ))}
    </>
  );
}

function Actions({ repository, replication }: ReplicationProps) {
  const stop = () => (
    <ConfirmDialog
      title={storageText('replication')}
      action={storageText('stop')}
      description={storageText('stopDescription')}
      onSubmit={() => save(repository, null)}
    />
  );
  return (
    <IfAllowed permission="replication.put">
      <button
        type="button"
        onClick={() => openDialog(() => <TargetForm repository={repository} replication={replication} />)}
      >
        {storageText('setTarget')}
      </button>
      {replication && (
        <button type="button" class="danger" onClick={() => openDialog(stop)}>
          {storageText('stop')}
        </button>
      )}
    </IfAllowed>
  );
}

function TargetForm({ repository, replication }: ReplicationProps) {
  const [text, setText] = useState(replication === undefined ? '' : replicationTargetText(replication));
  const [username, setUsername] = useState(replication?.username ?? '');
  const [password, setPassword] = useState('');
  const target = parseReplicationTarget(text.trim());
  return (
    <ActionDialog
      title={storageText('setTarget')}
      action={t('action.save')}
      canSubmit={target !== undefined && (username.trim() === '') === (password === '')}
      onSubmit={async () => {
        if (target === undefined) return;
        const login = password === '' ? {} : { username: username.trim(), password };
        await save(repository, { ...target, ...login });
      }}
    >
      <p class="muted">{storageText('setTargetHint')}</p>
      <TextField
        label={storageText('target')}
        placeholder="ghcr.io/acme/web"
        error={text === '' || target !== undefined ? undefined : t('form.invalid')}
        value={text}
        onText={setText}
      />
      <TextField label={storageText('username')} value={username} onText={setUsername} />
      <TextField label={storageText('password')} isSecret value={password} onText={setPassword} />
    </ActionDialog>
  );
}
