import type { StandbyStatus, Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { isStaleStandby } from '../../../../protocol/storage/standby-age.ts';
import { formatNfsShare } from '../../../../protocol/storage/volume-mounts.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import type { Tone } from '../../../format/tone.ts';
import { nowMs } from '../../../store/clock.ts';
import { linkTo } from '../../../store/link.ts';
import { detailText, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { volumeName } from './use-volumes.ts';

export const volumeTones: Readonly<Record<Volume['status'], Tone>> = {
  unplaced: 'idle',
  ready: 'ok',
  busy: 'busy',
  unreachable: 'bad',
  missing: 'bad',
};

export const volumeLink = (volume: Volume) => (
  <a href={linkTo(['volumes', volume.stack, volume.name])}>{volumeName(volume)}</a>
);

export function locationOf({ nfs, plugin, hostId, hostName }: Volume) {
  if (plugin !== undefined) return <span class="wrap">{t('volume.onPlugin', { driver: plugin.driver })}</span>;
  if (nfs !== undefined) return <span class="wrap">{formatNfsShare(nfs)} (NFS)</span>;
  return hostId === undefined ? '–' : <a href={linkTo(['hosts', hostId])}>{hostName}</a>;
}

export const sizeOf = ({ sizeBytes }: Pick<Volume, 'sizeBytes'>) =>
  sizeBytes === undefined ? '–' : formatBytes(sizeBytes);

export const lastBackupOf = ({ lastBackupAt }: Volume) =>
  lastBackupAt === undefined ? t('volume.never') : <Age at={lastBackupAt} />;

export const standbyOf = ({ standby }: Volume) => (standby === undefined ? '–' : <StandbyState standby={standby} />);

function StandbyState({ standby }: { readonly standby: StandbyStatus }) {
  const { hostName, takenAt, intervalMs, detail } = standby;
  // No record changes when a standby becomes stale, so an open page is not reloaded.
  const state =
    detail === undefined && takenAt && isStaleStandby(nowMs.value - Date.parse(takenAt), intervalMs)
      ? 'stale'
      : standby.state;
  return (
    <span class="row">
      <Status
        tone={state === 'stale' || detail ? 'bad' : state === 'current' ? 'ok' : 'busy'}
        title={detailText(standby)}
      >
        {t(`standby.state.${state}`)}
      </Status>
      {hostName} {takenAt && <Age at={takenAt} />}
    </span>
  );
}

export function usersOf({ stack, users }: Volume) {
  if (users.length === 0) return '–';
  return (
    <ul>
      {users.map(({ app, target, readOnly }) => (
        <li key={`${app} ${target}`} class="row">
          <a href={linkTo(['apps', stack, app])}>{app}</a>
          <span class="muted small wrap">{readOnly ? `${target}:ro` : target}</span>
        </li>
      ))}
    </ul>
  );
}

export function VolumeTable({ volumes }: { readonly volumes: readonly Volume[] }) {
  const columns: readonly Column<Volume>[] = [
    { label: t('volume.one'), cell: volumeLink },
    {
      label: t('column.state'),
      cell: (volume) => (
        <Status tone={volumeTones[volume.status]} title={detailText(volume)}>
          {t(`volume.status.${volume.status}`)}
          {volume.isInBin && `, ${t('volume.inBin')}`}
        </Status>
      ),
    },
    { label: t('host.one'), cell: locationOf },
    { label: t('column.size'), cell: sizeOf, isNumber: true },
    { label: t('secret.usedBy'), cell: usersOf },
    { label: t('volume.lastBackup'), cell: lastBackupOf },
    ...(volumes.some(({ standby }) => standby) ? [{ label: t('standby.one'), cell: standbyOf }] : []),
  ];
  return <Table caption={t('nav.volumes')} columns={columns} items={volumes} keyOf={volumeName} />;
}
