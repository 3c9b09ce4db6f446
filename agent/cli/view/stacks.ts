import type { StackOperation } from '../../../protocol/schemas/foundation/operation.ts';
import type { Stack, StackPlan } from '../../../protocol/schemas/stacks/stack.ts';
import { printableLine } from './format.ts';
import { type Paint, toneOf } from './paint.ts';
import { fieldLines, tableLines } from './table.ts';

type Step = StackOperation['apps'][number];

/** The order in which apps are kept when not all of them fit on the screen. */
export const APP_URGENCY: readonly Step['state'][] = ['failed', 'reverting', 'running', 'waiting', 'reverted', 'done'];

const VERBS: Readonly<Record<Step['change'], readonly [running: string, done: string]>> = {
  create: ['creating', 'created'],
  update: ['updating', 'updated'],
  recreate: ['recreating', 'recreated'],
  unchanged: ['checking', 'unchanged'],
  remove: ['removing', 'removed'],
};

/** Returns a title such as `deploy stack shop`. */
export const stackOperationTitle = ({ kind, stack }: StackOperation): string =>
  kind === 'stack-fork' ? `create fork ${stack}` : `${kind.replace('stack-', '')} stack ${stack}`;

/** Returns an app's progress, such as `updating 1/3`. */
export function appProgress(
  { state, change, done = 0, total = 0, detail, releaseCommandOf }: Step,
  paint: Paint = (_, text) => text,
): string {
  const verbs = releaseCommandOf === undefined ? VERBS[change] : (['running', 'succeeded'] as const);
  const word = state === 'running' || state === 'done' ? verbs[state === 'done' ? 1 : 0] : state;
  const isBusy = state === 'running' || state === 'reverting';
  const steps = isBusy && total > 1 ? ` ${done}/${total}` : '';
  return `${paint(isBusy ? 'busy' : toneOf(state), word)}${steps}${detail ? `  ${paint('dim', printableLine(detail))}` : ''}`;
}

export const shortImage = ({ image }: { readonly image: string }): string =>
  image.replace(/(@sha256:\w{12})\w+$/, '$1');

export const stackPlanLines = ({ apps }: StackPlan, paint: Paint): string[] =>
  tableLines(
    [
      { title: 'APP', cell: ({ name }) => name },
      { title: 'CHANGE', cell: ({ change }) => change },
      { title: 'REPLICAS', cell: ({ mode, replicas }) => (mode === 'replicated' ? replicas : mode) },
      { title: 'IMAGE', cell: shortImage },
      { title: 'URL', cell: ({ urls }) => urls[0] },
    ],
    apps,
    paint,
  );

function readiness({ runState, ready, finished = 0, replicas, sleep }: Stack['apps'][number]): string {
  if (sleep !== undefined && ready === 0) return sleep;
  if (finished === 0) return runState ?? `${ready}/${replicas}`;
  return finished === replicas ? 'finished' : `${ready}/${replicas - finished}, ${finished} finished`;
}

const originColumn = {
  title: 'FROM SOURCE',
  cell: ({ isFromSource }: Stack['apps'][number]) => (isFromSource ? 'yes' : 'no'),
};

export const stackAppLines = ({ apps }: Stack, paint: Paint): string[] =>
  tableLines(
    [
      { title: 'APP', cell: ({ name }) => name },
      { title: 'MODE', cell: ({ mode }) => mode },
      { title: 'READY', cell: readiness, isState: true },
      ...(new Set(apps.map(({ isFromSource }) => isFromSource)).size > 1 ? [originColumn] : []),
      { title: 'IMAGE', cell: shortImage },
      { title: 'URL', cell: ({ urls }) => urls.join(' ') },
    ],
    apps,
    paint,
  );

/** Formats one `APP  URL` line per URL. */
export const stackUrlLines = ({ apps }: Stack, paint: Paint): string[] =>
  fieldLines(
    apps.flatMap(({ name, urls }) => urls.map((url) => [name, url] as const)),
    paint,
  );
