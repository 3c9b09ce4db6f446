import type { MoveOperation, MoveStep } from '../../../protocol/schemas/foundation/operation.ts';
import { count, formatBytes, printableLine } from './format.ts';
import { type Paint, toneOf } from './paint.ts';

type Step = MoveStep['step'];

const MARKS: Readonly<Record<Step, readonly [unicode: string, ascii: string]>> = {
  waiting: ['·', '.'],
  replacing: ['◑', '~'],
  removing: ['◌', '-'],
  moved: ['●', '*'],
  blocked: ['!', '!'],
  stayed: ['=', '='],
  lost: ['✗', 'x'],
};
/** The order in which steps are kept when not all of them fit on the screen. */
export const MOVE_URGENCY: readonly Step[] = ['lost', 'blocked', 'replacing', 'removing', 'waiting', 'stayed', 'moved'];

/** Returns a title such as `drain of h3` or `rebalance, 4 moves`. */
export const moveOperationTitle = ({ kind, hostName, hostId, moves }: MoveOperation): string =>
  kind === 'drain' ? `drain of ${hostName ?? hostId}` : `${kind}, ${count(moves.length, 'move')}`;

/** Formats one line per container, with its old host, its new host and its progress. */
export function moveStepLines(
  steps: readonly MoveStep[],
  { paint, isUnicode }: { readonly paint: Paint; readonly isUnicode: boolean },
): string[] {
  const width = Math.max(1, ...steps.map(({ name }) => name.length));
  return steps.map((step) => {
    const mark = MARKS[step.step]?.[isUnicode ? 0 : 1] ?? '?';
    const state = paint(toneOf(step.step), `${mark} ${step.step.padEnd(9)}`);
    const detail = step.detail === undefined ? '' : `  ${paint('dim', printableLine(step.detail))}`;
    return `  ${step.name.padEnd(width)}  ${step.hostName}${arrow(step)}  ${state}${detail}`.trimEnd();
  });
}

const arrow = ({ toHostName }: MoveStep): string => (toHostName === undefined ? '' : ` -> ${toHostName}`);

/** Reports the image data that must still be copied to other hosts, if there is any. */
export const blobsLine = ({ blobsLeftBytes }: MoveOperation): string | undefined =>
  blobsLeftBytes === undefined || blobsLeftBytes === 0
    ? undefined
    : `  images: ${formatBytes(blobsLeftBytes)} left to copy to other hosts`;

/** Says why a drain continues after its containers have moved. */
export const dnsLine = ({ dnsWaitMs }: MoveOperation): string | undefined =>
  dnsWaitMs === undefined
    ? undefined
    : `  dns: the drain takes at least ${dnsWaitMs / 1_000} s, until resolvers have forgotten the host's address`;

export const moveStepKey = (step: MoveStep): string => `${step.step} ${step.toHostName ?? ''} ${step.detail ?? ''}`;

/** Returns a line such as `shop-web-0-x1y2 on h1 -> h3 replacing`. */
export function moveStepText(step: MoveStep): string {
  const detail = step.detail === undefined ? '' : `: ${printableLine(step.detail)}`;
  return `${step.name} on ${step.hostName}${arrow(step)} ${step.step}${detail}`;
}
