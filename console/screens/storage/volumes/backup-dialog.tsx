import { useState } from 'preact/hooks';
import type { VolumeBackup } from '../../../../protocol/schemas/data/backup-source.ts';
import { call } from '../../../api/client.ts';
import { formatDateTime } from '../../../format/time.ts';
import { linkTo } from '../../../store/link.ts';
import { goTo } from '../../../store/router.ts';
import { offsiteRestoreText as text } from '../../../text/offsite-restore-text.ts';
import { language, t } from '../../../text/text.ts';
import { ActionDialog, openDialog, STAY_OPEN } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { StackAndName } from '../../workloads/fields/common-rows.tsx';
import { useVolumes, volumeName } from './use-volumes.ts';
import { HostField } from './volume-fields.tsx';
import { sizeOf } from './volume-table.tsx';

const LOOKUP_MS = 120_000;

function paramsOf(name: string) {
  const [stack, volume, ...rest] = name.trim().split('/');
  return stack && volume && rest.length === 0 ? { stack, volume } : undefined;
}

/** Opens the dialog that restores a volume from an off-site backup. */
export const RestoreBackupButton = ({ name = '' }: { readonly name?: string }) => (
  <IfAllowed permission="snapshot.restore">
    <button type="button" onClick={() => openDialog(() => <FindDialog initial={name} />)}>
      {text('restoreVolume')}
    </button>
  </IfAllowed>
);

/** A lookup runs restic, so it starts only on request. */
function FindDialog({ initial }: { readonly initial: string }) {
  const [name, setName] = useState(initial);
  const [backups, setBackups] = useState<readonly VolumeBackup[]>();
  const params = paramsOf(name);
  const volumes = useVolumes().value?.map(volumeName) ?? [];
  if (backups?.length) return <RestoreDialog backups={backups} initial={name.trim()} />;
  const find = async () => {
    if (params)
      setBackups((await call('listVolumeBackups', { params, query: { count: '30' }, timeoutMs: LOOKUP_MS })).backups);
    return STAY_OPEN;
  };
  return (
    <ActionDialog title={text('restoreVolume')} action={text('find')} canSubmit={params !== undefined} onSubmit={find}>
      <StackAndName
        noun={t('volume.one')}
        label={text('source')}
        hint={text('sourceHint')}
        known={volumes}
        value={name}
        onText={setName}
        error={backups && text('none')}
      />
    </ActionDialog>
  );
}

function RestoreDialog({ backups, initial }: { readonly backups: readonly VolumeBackup[]; readonly initial: string }) {
  const [snapshotId, setSnapshotId] = useState(backups[0]?.snapshotId ?? '');
  const [name, setName] = useState(initial);
  const [to, setTo] = useState('');
  const [typed, setTyped] = useState('');
  const [params, chosen] = [paramsOf(name), backups.find((each) => each.snapshotId === snapshotId)];
  const restore = async (): Promise<void> => {
    if (params === undefined || chosen === undefined) return;
    const { backupId: backup, target, stack: fromStack, volume: fromVolume } = chosen;
    const body = { backup, target, fromStack, fromVolume, to: to || undefined };
    goTo(linkTo(['operations', (await call('restoreVolumeBackup', { params, body, timeoutMs: LOOKUP_MS })).id]));
  };
  const choices = backups.map((each) => ({
    value: each.snapshotId,
    label: [
      formatDateTime(each.takenAt, language.value),
      sizeOf(each),
      each.target,
      ...(each.lostAfter ? [text('afterLoss')] : []),
    ].join(' · '),
  }));
  return (
    <ActionDialog
      title={text('restoreVolume')}
      action={t('snapshot.restore')}
      isDanger
      canSubmit={typed === params?.volume}
      onSubmit={restore}
    >
      <ChoiceField label={text('backup')} value={snapshotId} choices={choices} onChoice={setSnapshotId} />
      <StackAndName
        noun={t('volume.one')}
        known={[initial]}
        label={text('destination')}
        hint={text('replaces')}
        value={name}
        onText={setName}
      />
      <HostField value={to} onChoice={setTo} />
      <TextField label={t('form.typeName', { name: params?.volume ?? '' })} value={typed} onText={setTyped} />
    </ActionDialog>
  );
}
