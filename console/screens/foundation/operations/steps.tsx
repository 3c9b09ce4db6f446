import type {
  BackupOperation,
  DatabaseOperation,
  ImageOperationStep,
  MeshUpgrade,
  MoveStep,
  Operation,
  OperationStep,
  RebootOperation,
  StackDataOperation,
  StackOperation,
  VolumeOperation,
} from '../../../../protocol/schemas/foundation/operation.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { operationState } from '../../../format/state.ts';
import type { Tone } from '../../../format/tone.ts';
import { linkTo } from '../../../store/link.ts';
import { databaseText } from '../../../text/database-text.ts';
import { offsiteText as text } from '../../../text/offsite-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { Progress } from '../../../ui/meter.tsx';
import { Empty } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import type { Column } from '../../../ui/table.tsx';
import { Table } from '../../../ui/table.tsx';
import { AppSteps } from '../../stacks/deploys/app-steps.tsx';
import { RebootSteps } from './reboot-steps.tsx';
import {
  isBackupOperation,
  isDatabaseOperation,
  isImageOperation,
  isMoveOperation,
  isStackDataOperation,
  isStackOperation,
  isVolumeOperation,
  Subject,
} from './subject.tsx';
import { UpgradeSteps } from './upgrade-steps.tsx';

const tones: Readonly<Record<OperationStep['step'] | ImageOperationStep['step'] | MoveStep['step'], Tone>> = {
  waiting: 'idle',
  auction: 'busy',
  reserved: 'busy',
  pulling: 'busy',
  created: 'busy',
  started: 'busy',
  healthy: 'ok',
  backoff: 'warn',
  failed: 'bad',
  removing: 'busy',
  removed: 'ok',
  running: 'busy',
  done: 'ok',
  lost: 'bad',
  replacing: 'busy',
  moved: 'ok',
  blocked: 'warn',
  stayed: 'idle',
};

/** Lists an operation's steps per app, replica, container or host. For a drain, it also shows the image data left to hand off. */
export function Steps({ operation }: { readonly operation: Operation }) {
  if (operation.kind === 'mesh-upgrade') return <UpgradeSteps operation={operation} />;
  if (operation.kind === 'reboot') return <RebootSteps operation={operation} />;
  if (isBackupOperation(operation)) return <BackupStep operation={operation} />;
  if (isDatabaseOperation(operation)) return <DatabaseStep operation={operation} />;
  if (isStackOperation(operation)) return <AppSteps operation={operation} />;
  if (isStackDataOperation(operation))
    return (
      <>
        {operation.notices.map((notice) => (
          <p key={notice.detail} class="panel-body wrap">
            {detailText(notice)}
          </p>
        ))}
        <VolumeSteps operations={operation.steps} />
      </>
    );
  if (isVolumeOperation(operation)) return <VolumeSteps operations={[operation]} />;
  const moves = (isMoveOperation(operation) && operation.volumeMoves) || [];
  const leftBytes = (isMoveOperation(operation) && operation.blobsLeftBytes) || 0;
  const dnsWaitMs = (isMoveOperation(operation) && operation.dnsWaitMs) || 0;
  return (
    <>
      {leftBytes > 0 && <p class="panel-body">{t('drain.imagesLeft', { bytes: formatBytes(leftBytes) })}</p>}
      {dnsWaitMs > 0 && <p class="panel-body">{t('drain.dnsWait', { seconds: dnsWaitMs / 1_000 })}</p>}
      {operation.steps.length > 0 && <StepTable operation={operation} />}
      {moves.length > 0 && <VolumeSteps operations={moves} />}
      {operation.steps.length === 0 && moves.length === 0 && leftBytes === 0 && (
        <Empty title={t(operation.state === 'running' ? 'operation.noSteps' : 'operation.hadNoSteps')} />
      )}
    </>
  );
}

/** Says what an import, upgrade or removal of a database is doing, or what it has done. */
function DatabaseStep({ operation: { state, phase, bytes, to } }: { readonly operation: DatabaseOperation }) {
  if (state === 'running') return <Empty title={databaseText(`phase.${phase}`, { size: formatBytes(bytes) })} />;
  return state === 'succeeded' && to ? (
    <Empty title={databaseText('switched', { image: to.image, volume: to.volume })} />
  ) : null;
}

/** Says what a running backup, prune or check is doing. */
function BackupStep({ operation: { state, phase, active } }: { readonly operation: BackupOperation }) {
  if (state !== 'running') return null;
  return (
    <Empty title={text(phase)}>
      {active.map(({ name, hostName, bytes }) => `${name} (${hostName}, ${formatBytes(bytes)})`).join(' · ')}
    </Empty>
  );
}

function VolumeSteps({ operations }: { readonly operations: readonly VolumeOperation[] }) {
  const columns: readonly Column<VolumeOperation>[] = [
    { label: t('volume.one'), cell: (operation) => <Subject operation={operation} /> },
    {
      label: t('column.state'),
      cell: (operation) => {
        const { tone, label } = operationState(operation);
        return (
          <Status tone={tone}>{t(operation.state === 'running' ? `volume.phase.${operation.phase}` : label)}</Status>
        );
      },
    },
    {
      label: t('host.one'),
      cell: ({ hostName, toHostName = hostName }) =>
        toHostName === hostName ? hostName : `${hostName} → ${toHostName}`,
    },
    {
      label: t('column.progress'),
      cell: ({ bytes, totalBytes, problem, drainId }) =>
        drainId !== undefined && problem !== undefined ? (
          <span class="muted small wrap">{detailText(problem)}</span>
        ) : (
          <Progress done={bytes} total={totalBytes} label={t('column.progress')} text={pulled(bytes, totalBytes)} />
        ),
    },
  ];
  return <Table caption={t('nav.volumes')} columns={columns} items={operations} keyOf={({ id }) => id} />;
}

function StepTable({
  operation,
}: {
  readonly operation: Exclude<
    Operation,
    | VolumeOperation
    | StackOperation
    | StackDataOperation
    | DatabaseOperation
    | BackupOperation
    | MeshUpgrade
    | RebootOperation
  >;
}) {
  if (isImageOperation(operation))
    return (
      <Table
        caption={t('operation.steps')}
        columns={imageColumns()}
        items={operation.steps}
        keyOf={({ hostId }) => hostId}
      />
    );
  if (isMoveOperation(operation))
    return (
      <Table
        caption={t('operation.steps')}
        columns={moveColumns()}
        items={operation.steps}
        keyOf={({ containerId }) => containerId}
      />
    );
  const keyOf = ({ replica, containerId }: OperationStep) => `${replica}/${containerId ?? ''}`;
  return <Table caption={t('operation.steps')} columns={replicaColumns()} items={operation.steps} keyOf={keyOf} />;
}

const StepStatus = ({ step }: { readonly step: keyof typeof tones }) => (
  <Status tone={tones[step]}>{t(`step.${step}`)}</Status>
);

const hostLink = (id: string | undefined, name: string | undefined) =>
  id === undefined ? <span class="muted">–</span> : <a href={linkTo(['hosts', id])}>{name ?? id}</a>;

const replicaColumns = (): readonly Column<OperationStep>[] => [
  { label: t('column.replica'), cell: ({ replica }) => `#${replica}` },
  { label: t('column.state'), cell: ({ step }) => <StepStatus step={step} /> },
  { label: t('host.one'), cell: ({ hostId, hostName }) => hostLink(hostId, hostName) },
  {
    label: t('column.detail'),
    cell: ({ pull, ...step }) => (
      <span class="muted small wrap">
        {pull !== undefined && `${pulled(pull.bytes, pull.totalBytes)}${from(pull.peers)} `}
        {detailText(step)}
      </span>
    ),
  },
];

const imageColumns = (): readonly Column<ImageOperationStep>[] => [
  { label: t('host.one'), cell: ({ hostId, hostName }) => hostLink(hostId, hostName) },
  { label: t('column.state'), cell: ({ step }) => <StepStatus step={step} /> },
  {
    label: t('column.detail'),
    cell: ({ bytes, totalBytes, peers, ...step }) => (
      <span class="muted small wrap">
        {pulled(bytes, totalBytes)}
        {from(peers)} {detailText(step)}
      </span>
    ),
  },
];

const moveColumns = (): readonly Column<MoveStep>[] => [
  { label: t('container.one'), cell: ({ name }) => name },
  { label: t('nav.apps'), cell: ({ stack, app }) => <a href={linkTo(['apps', stack, app])}>{`${stack}/${app}`}</a> },
  { label: t('column.state'), cell: ({ step }) => <StepStatus step={step} /> },
  {
    label: t('column.fromTo'),
    cell: ({ hostName, toHostName, step }) =>
      toHostName === undefined && step === 'moved' ? hostName : `${hostName} → ${toHostName ?? '…'}`,
  },
  { label: t('column.detail'), cell: (step) => <span class="muted small wrap">{detailText(step)}</span> },
];

const pulled = (bytes: number, total: number): string =>
  total === 0 ? formatBytes(bytes) : `${formatBytes(bytes)} / ${formatBytes(total)}`;

const from = (peers: number | undefined): string =>
  peers === undefined || peers === 0 ? '' : ` · ${t('images.fromPeers', { peers })}`;
