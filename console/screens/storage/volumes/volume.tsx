import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { isRemote } from '../../../../protocol/storage/volume-mounts.ts';
import { linkTo } from '../../../store/link.ts';
import { useOperation } from '../../../store/lists.ts';
import { detailText, language, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Facts, PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Badge } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { Timeline } from '../../data/backups/timeline.tsx';
import { Steps } from '../../foundation/operations/steps.tsx';
import { VolumeProblem } from './related-volumes.tsx';
import { OldCopyActions, StandbyPanel } from './standby-panel.tsx';
import { useVolume, volumeName } from './use-volumes.ts';
import { VolumeActions } from './volume-actions.tsx';
import { lastBackupOf, locationOf, sizeOf, usersOf, volumeTones } from './volume-table.tsx';

/** Shows one volume: its location, users, settings and old copies. */
export function VolumeScreen({ stack, name }: { readonly stack: string; readonly name: string }) {
  return <ResourceView of={useVolume(stack, name)}>{(volume) => <VolumeView volume={volume} />}</ResourceView>;
}

function VolumeView({ volume }: { readonly volume: Volume }) {
  const { status, operationId, oldCopies } = volume;
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['volumes'])}>{t('nav.volumes')}</a>}
        title={
          <span class="row">
            {volumeName(volume)} <Badge tone={volumeTones[status]}>{t(`volume.status.${status}`)}</Badge>
          </span>
        }
        actions={<VolumeActions volume={volume} />}
      />
      <div class="column">
        <VolumeProblem volume={volume} />
        {operationId !== undefined && <OperationPanel id={operationId} />}
        <DetailsPanel volume={volume} />
        {volume.standby && <StandbyPanel volume={volume} standby={volume.standby} />}
        {!isRemote(volume) && <Timeline stack={volume.stack} part={volume.name} />}
        {oldCopies.length > 0 && <OldCopiesPanel volume={volume} />}
      </div>
    </>
  );
}

function OperationPanel({ id }: { readonly id: string }) {
  const { value: operation } = useOperation(id);
  if (operation === undefined) return null;
  return (
    <Panel
      title={detailText(operation.title)}
      isFlush
      actions={<a href={linkTo(['operations', id])}>{t('column.detail')}</a>}
    >
      <Steps operation={operation} />
    </Panel>
  );
}

function DetailsPanel({ volume }: { readonly volume: Volume }) {
  const { nfs, plugin, image } = volume;
  const facts = [
    [t('host.one'), locationOf(volume)],
    [t('volume.nfsOptions'), nfs?.options?.join(', ')],
    [t('volume.driverOptions'), plugin?.hasOptions ? t('volume.driverOptionsHidden') : undefined],
    [t('volume.dockerName'), volume.directory ? `${volume.dockerName} (${volume.directory})` : volume.dockerName],
    [t('column.size'), sizeOf(volume)],
    [t('secret.usedBy'), usersOf(volume)],
    [t('column.image'), image && t('volume.fromImage', { paths: image.path })],
    [t('volume.sharing'), t(`volume.sharing.${volume.sharing}`)],
    [t('volume.writers'), t(volume.multiWriter ? 'volume.multiWriter' : 'volume.singleWriter')],
    [
      t('volume.onHostLoss'),
      isRemote(volume) ? t(volume.failover ? 'volume.failover' : 'volume.noFailover') : undefined,
    ],
    [t('volume.lastBackup'), lastBackupOf(volume)],
    [t('column.created'), <Age key="created" at={volume.createdAt} />],
  ] as const;
  return (
    <Panel title={t('column.detail')}>
      <Facts facts={facts.filter(([, value]) => value !== undefined)} />
    </Panel>
  );
}

function OldCopiesPanel({ volume }: { readonly volume: Volume }) {
  const columns: readonly Column<Volume['oldCopies'][number]>[] = [
    { label: t('host.one'), cell: ({ hostName }) => hostName },
    { label: t('volume.dockerName'), cell: ({ dockerName }) => <span class="wrap">{dockerName}</span> },
    { label: t('column.size'), cell: sizeOf, isNumber: true },
    {
      label: t('oldCopy.contents'),
      cell: ({ image, isSecondHistory, writtenAt }) =>
        [
          image,
          isSecondHistory && t('oldCopy.secondHistory'),
          writtenAt && t('oldCopy.writtenAt', { time: new Date(writtenAt).toLocaleString(language.value) }),
        ]
          .filter(Boolean)
          .join(', '),
    },
    {
      label: t('volume.keptUntil'),
      cell: ({ expiresAt }) =>
        expiresAt === undefined ? t('volume.untilDeleted') : new Date(expiresAt).toLocaleString(language.value),
    },
    { label: t('oldCopy.actions'), cell: (copy) => <OldCopyActions volume={volume} copy={copy} /> },
  ];
  return (
    <Panel title={t('volume.oldCopies')} isFlush>
      <Table
        caption={t('volume.oldCopies')}
        columns={columns}
        items={volume.oldCopies}
        keyOf={({ hostId, dockerName }) => `${hostId} ${dockerName}`}
      />
    </Panel>
  );
}
