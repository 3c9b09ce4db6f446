import {
  type AppOperation,
  type BackupOperation,
  isBackupOperation,
  isImageOperation,
  isMoveOperation,
  isSequential,
  isStackDataOperation,
  isStackOperation,
  isVolumeOperation,
  type MeshUpgrade,
  type Operation,
  type OperationStep,
  type RebootOperation,
  type SequentialOperation,
  type StackDataOperation,
  type StackOperation,
  type VolumeOperation,
} from '../../../protocol/schemas/foundation/operation.ts';
import { backupOperationTitle, backupStepText } from './backups.ts';
import { count, formatAge, formatBytes, printableLine } from './format.ts';
import { IMAGE_URGENCY, imageOperationTitle, imageStepLines } from './image-steps.ts';
import { blobsLine, dnsLine, MOVE_URGENCY, moveOperationTitle, moveStepLines } from './move-steps.ts';
import { type Paint, toneOf } from './paint.ts';
import { amount, bar, sources } from './progress.ts';
import { rebootStepText } from './reboots.ts';
import { APP_URGENCY, appProgress, stackOperationTitle } from './stacks.ts';
import { volumeOperationTitle, volumeStepText } from './volumes.ts';

/** The inputs of a frame of the live view, other than the operation. */
export interface FrameContext {
  readonly nowMs: number;
  /** The number of lines available. */
  readonly height: number;
  readonly paint: Paint;
  readonly isUnicode: boolean;
}

type Step = OperationStep['step'];
type OperationWithSteps = Exclude<
  Operation,
  | VolumeOperation
  | StackOperation
  | StackDataOperation
  | MeshUpgrade
  | RebootOperation
  | BackupOperation
  | SequentialOperation
>;

const MARKS: Readonly<Record<Step, readonly [unicode: string, ascii: string]>> = {
  waiting: ['·', '.'],
  auction: ['·', '.'],
  reserved: ['○', 'o'],
  pulling: ['◔', '~'],
  created: ['◑', '~'],
  started: ['◕', '~'],
  healthy: ['●', '*'],
  backoff: ['↻', '!'],
  failed: ['✗', 'x'],
  removing: ['◌', '-'],
  removed: ['–', '-'],
};
/** The order in which steps are kept when not all of them fit on the screen. */
const URGENCY: readonly Step[] = [
  'failed',
  'backoff',
  'auction',
  'reserved',
  'pulling',
  'created',
  'started',
  'removing',
  'waiting',
  'healthy',
  'removed',
];

/** Returns a title such as `deploy shop/web v3, 5 replicas in default`. */
export function operationTitle(operation: Operation): string {
  if (isImageOperation(operation)) return imageOperationTitle(operation);
  if (isMoveOperation(operation)) return moveOperationTitle(operation);
  if (isVolumeOperation(operation)) return volumeOperationTitle(operation);
  if (isStackDataOperation(operation)) return `${operation.kind.replace('-', ' ')} ${operation.stack}`;
  if (isBackupOperation(operation)) return backupOperationTitle(operation);
  if (isSequential(operation)) return operation.title.detail;
  if (isStackOperation(operation)) return stackOperationTitle(operation);
  if (operation.kind === 'mesh-upgrade') return `upgrade mesh to ${operation.release}`;
  if (operation.kind === 'reboot') return 'rolling reboot';
  const version = operation.version === undefined ? '' : ` v${operation.version}`;
  const isJob = operation.runId !== undefined;
  const counted = operation.replicas === undefined || isJob ? '' : `, ${count(operation.replicas, 'replica')}`;
  // Only operations on global apps have `skipped`.
  const replicas = operation.skipped === undefined ? counted : ', one replica per host';
  const cluster = operation.cluster === undefined ? '' : ` in ${operation.cluster}`;
  return `${operation.kind} ${operation.stack}/${operation.app}${version}${replicas}${cluster}`;
}

/** Renders one frame of an operation's live view: a title, one line per replica or host, and a summary. */
export function operationFrame(operation: Operation, context: FrameContext): string[] {
  const { paint, nowMs } = context;
  const age = formatAge(operation.createdAt, Date.parse(operation.finishedAt ?? '') || nowMs);
  const title = `${paint('strong', operationTitle(operation))}  ${paint('dim', `${operation.id}  ${age}`)}`;
  if (isVolumeOperation(operation)) return [title, `  ${volumeStepText(operation, context)}`];
  if (isStackDataOperation(operation))
    return [
      title,
      ...operation.steps.slice(0, Math.max(1, context.height - 2)).map((step) => `  ${volumeStepText(step, context)}`),
    ];
  if (isBackupOperation(operation)) return [title, `  ${backupStepText(operation)}`];
  if (isSequential(operation)) return [title];
  if (isStackOperation(operation)) return [title, ...appLines(operation, context)];
  if (operation.kind === 'mesh-upgrade') return [title, ...upgradeLines(operation, context)];
  if (operation.kind === 'reboot') {
    const urgency = [
      'failed',
      'draining',
      'upgrading',
      'rebooting',
      'recovering',
      'uncordoning',
      'skipped',
      'waiting',
      'done',
    ] as const;
    const shown = mostUrgent(operation.steps, urgency, Math.max(1, context.height - 2));
    return [
      title,
      ...shown.map((step) => `  ${rebootStepText(step, operation)}`),
      `${operation.done}/${operation.total} done`,
    ];
  }
  const moves = ((isMoveOperation(operation) && operation.volumeMoves) || []).map((move) => ({
    move,
    step: move.state,
  }));
  const shownMoves = mostUrgent(moves, ['running', 'failed', 'cancelled', 'succeeded'], Math.ceil(context.height / 3));
  const lines = [
    ...stepLines(operation, context, Math.max(1, context.height - 3 - shownMoves.length)),
    ...shownMoves.map(({ move }) => `  ${volumeStepText(move, context)}`),
  ];
  const hidden = operation.steps.length + moves.length - lines.length;
  return [
    title,
    ...lines,
    ...noteLines(operation, paint),
    ...(hidden > 0 ? [paint('dim', `  and ${hidden} more`)] : []),
    `${operation.done}/${operation.total} done${summary(operation)}`,
  ];
}

function upgradeLines({ steps, done, total }: MeshUpgrade, { height, paint }: FrameContext): string[] {
  const shown = mostUrgent(
    steps,
    ['failed', 'restarting', 'downloading', 'skipped', 'waiting', 'done'],
    Math.max(1, height - 2),
  );
  const width = Math.max(0, ...shown.map(({ hostName }) => hostName.length));
  return [
    ...shown.map(({ hostName, step }) => `  ${printableLine(hostName).padEnd(width)}  ${paint(toneOf(step), step)}`),
    `${done}/${total} done`,
  ];
}

function appLines(
  { apps, done, total, state, phase, activity }: StackOperation,
  { height, paint }: FrameContext,
): string[] {
  const steps = apps.map((app) => ({ ...app, step: app.state }));
  const shown = mostUrgent(steps, APP_URGENCY, Math.max(1, height - 3));
  const width = Math.max(0, ...shown.map(({ name }) => name.length));
  return [
    ...shown.map((app) => `  ${app.name.padEnd(width)}  ${appProgress(app, paint)}`),
    ...(shown.length < steps.length ? [paint('dim', `  and ${steps.length - shown.length} more`)] : []),
    `${done}/${total} done${state === 'running' ? `, ${activity ? printableLine(activity.detail) : phase}` : ''}`,
  ];
}

function stepLines(operation: OperationWithSteps, context: FrameContext, maxLines: number): string[] {
  if (isImageOperation(operation)) {
    return imageStepLines(mostUrgent([...operation.steps].sort(byHost), IMAGE_URGENCY, maxLines), context);
  }
  if (isMoveOperation(operation)) return moveStepLines(mostUrgent(operation.steps, MOVE_URGENCY, maxLines), context);
  // The error of a failed operation follows the frame, and reports the causes.
  const causes = new Set(operation.state === 'failed' ? operation.failures.map(({ detail }) => detail) : []);
  const steps = operation.steps.map(({ detail, ...step }) =>
    detail === undefined || causes.has(detail) ? step : { ...step, detail },
  );
  return replicaLines({ ...operation, steps }, context, maxLines);
}

/** Returns the notes that appear below the steps. */
function noteLines(operation: OperationWithSteps, paint: Paint): string[] {
  if (isImageOperation(operation)) return [];
  if (isMoveOperation(operation)) return [blobsLine(operation) ?? [], dnsLine(operation) ?? []].flat();
  return rolloutLines(operation).map((line) => `  ${paint('dim', line)}`);
}

/** Describes a rollout's progress and what it is waiting for. */
export function rolloutLines({ rollout, replicas, stack, app }: AppOperation): string[] {
  if (rollout === undefined) return [];
  const { phase, open, proven, from, to, paused, stopFirst, reverting } = rollout;
  const name = `${stack}/${app}`;
  return [
    `${phase}: v${from.version} -> v${to}, ${open} of ${replicas ?? open} replicas updated or updating, ${proven} healthy`,
    ...(stopFirst === undefined ? [] : [`old containers stop first: ${printableLine(stopFirst)}`]),
    ...(reverting === undefined ? [] : [`rolling back: ${printableLine(reverting.detail)}`]),
    ...(paused === undefined
      ? []
      : [
          `paused (${paused.by}): ${printableLine(paused.detail)}`,
          `to resume: shoal rollout resume ${name}; to roll back: shoal rollout abort ${name}`,
        ]),
    ...(phase === 'holding'
      ? [`on hold; to proceed: shoal rollout continue ${name}; to roll back: shoal rollout abort ${name}`]
      : []),
  ];
}

function replicaLines(operation: AppOperation, context: FrameContext, maxLines: number): string[] {
  const steps = [...operation.steps].sort((a, b) => a.replica - b.replica || urgency(a) - urgency(b));
  const shown = mostUrgent(steps, URGENCY, maxLines);
  const hostWidth = Math.max(1, ...shown.map((step) => (step.hostName ?? '').length));
  const replicaWidth = String(Math.max(0, ...shown.map((step) => step.replica))).length;
  return shown.map((step) => stepLine(step, { ...context, hostWidth, replicaWidth }));
}

interface LineContext extends FrameContext {
  readonly hostWidth: number;
  readonly replicaWidth: number;
}

function stepLine(step: OperationStep, context: LineContext): string {
  const { paint, hostWidth, replicaWidth } = context;
  const mark = MARKS[step.step]?.[context.isUnicode ? 0 : 1] ?? '?';
  const host = (step.hostName ?? '-').padEnd(hostWidth);
  const state = paint(toneOf(step.step), `${mark} ${step.step.padEnd(8)}`);
  return `  ${String(step.replica).padStart(replicaWidth)}  ${host}  ${state}${progress(step, context)}`.trimEnd();
}

function progress(step: OperationStep, { isUnicode, paint }: FrameContext): string {
  const detail = step.detail === undefined ? '' : `  ${paint('dim', printableLine(step.detail))}`;
  if (step.step !== 'pulling' || step.pull === undefined) return detail;
  const { bytes, totalBytes } = step.pull;
  if (totalBytes === 0) return `  ${formatBytes(bytes)}${sources(step.pull)}${detail}`;
  return `  ${bar(step.pull, isUnicode)} ${amount(step.pull)}${sources(step.pull)}${detail}`;
}

const urgency = ({ step }: OperationStep): number => URGENCY.indexOf(step);
const byHost = (a: { hostName: string }, b: { hostName: string }): number =>
  a.hostName.localeCompare(b.hostName, 'en', { numeric: true });

/** Selects the most urgent steps that fit in `maxLines`, and keeps their original order. */
function mostUrgent<S extends { readonly step: string }>(
  steps: readonly S[],
  order: readonly S['step'][],
  maxLines: number,
): readonly S[] {
  if (steps.length <= maxLines) return steps;
  const first = [...steps].sort((a, b) => order.indexOf(a.step) - order.indexOf(b.step)).slice(0, maxLines);
  const kept = new Set(first);
  return steps.filter((step) => kept.has(step));
}

function summary(operation: OperationWithSteps): string {
  const order: readonly string[] = isImageOperation(operation)
    ? IMAGE_URGENCY
    : isMoveOperation(operation)
      ? MOVE_URGENCY
      : URGENCY;
  const counts = new Map<string, number>();
  for (const { step } of operation.steps) counts.set(step, (counts.get(step) ?? 0) + 1);
  const parts = order.flatMap((step) => (counts.has(step) ? [`${counts.get(step)} ${step}`] : []));
  return parts.length < 2 ? '' : `: ${parts.join(', ')}`;
}
