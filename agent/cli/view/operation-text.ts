import type { Hold, StepRow } from '../../../protocol/foundation/step-rows.ts';
import { holdOf } from '../../../protocol/foundation/step-rows.ts';
import type { AppOperation, Operation } from '../../../protocol/schemas/foundation/operation.ts';
import type { Step } from '../../../protocol/schemas/foundation/operation-step.ts';
import { formatBytes, formatDuration } from '../../../protocol/units.ts';
import { printableLine } from './format.ts';
import { amount, sources } from './progress.ts';

/** Returns the most precise word for the state of a step. */
export const wordOf = ({ state, phase }: Step): string => phase ?? state;

export const titleOfStep = ({ title }: Step): string => printableLine(title.detail);

/** Returns the host of a step, such as `h1` or `h1 -> h3`, or an empty string. */
export const hostsOf = ({ hostName = '', toHostName }: Step): string =>
  printableLine(toHostName === undefined ? hostName : `${hostName} -> ${toHostName}`);

/** Returns how much a step has transferred, such as `34/120 MB from 2 hosts` or `34/120 MB, 2 MiB/s, 41s left`, or an empty string. */
export function amountOf({ bytes = 0, totalBytes = 0, peers = 0, bytesPerS, leftMs }: Step): string {
  if (bytes + totalBytes === 0) return '';
  const progress = { bytes, totalBytes, peers };
  const done = (totalBytes === 0 ? formatBytes(bytes) : amount(progress)) + sources(progress);
  const speed = [bytesPerS && `${formatBytes(bytesPerS)}/s`, leftMs && `${formatDuration(leftMs)} left`];
  return [done, ...speed].filter(Boolean).join(', ');
}

/** Returns a line such as `Create volume data: done`, or `shop/web/0 on h1 pulling 34/120 MB` for a step that has a phase. */
export function stepText(step: Step): string {
  const title = titleOfStep(step);
  const hosts = hostsOf(step);
  const detail = printableLine(step.detail ?? '');
  const state = detail.startsWith(`${step.state} `) ? '' : step.state;
  if (step.phase === undefined) return `${title}: ${[state, detail, amountOf(step)].filter(Boolean).join(', ')}`;
  const text = [title, hosts && `on ${hosts}`, step.phase, amountOf(step)].filter(Boolean).join(' ');
  // The operation's error reports why a replica failed.
  return detail === '' || step.phase === 'failed' ? text : `${text}: ${detail}`;
}

/** Says for what something waits. A host that does not respond is a known cause, so it comes first. */
export const subjectText = ({ detail, silentHosts }: Hold): string =>
  printableLine(silentHosts ? `no response from ${silentHosts.join(', ')}; ${detail}` : detail);

/** Returns what the shown steps do not say: the state of a rollout, or what holds the operation up. */
export function noteLines(
  operation: Operation,
  shown: readonly StepRow[],
  format: (hold: NonNullable<ReturnType<typeof holdOf>>) => string,
): string[] {
  const hold = holdOf(operation, shown);
  if ('rollout' in operation) return [...rolloutLines(operation), ...(hold?.until === undefined ? [] : [format(hold)])];
  const isOfChild = shown.some(({ child }) => child !== undefined && child.waiting?.detail === hold?.detail);
  return hold === undefined || isOfChild ? [] : [format(hold)];
}

/** Describes a rollout's progress and what it is waiting for. */
function rolloutLines({ rollout, replicas, stack, app, deploy }: AppOperation): string[] {
  if (rollout === undefined) return [];
  const { phase, strategy, open, proven, from, to, paused, stopFirst, reverting } = rollout;
  const name = `${stack}/${app}`;
  const versions = deploy ? '' : `v${from.version} -> v${to}, `;
  return [
    `${phase === 'rolling' ? strategy : phase}: ${versions}${open} of ${replicas ?? open} replicas updated or updating, ${proven} healthy`,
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
