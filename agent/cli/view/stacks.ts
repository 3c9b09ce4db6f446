import type { Stack, StackPlan } from '../../../protocol/schemas/stacks/stack.ts';
import { distinctUrls } from '../../../protocol/stacks/main-url.ts';
import type { Paint } from './paint.ts';
import { fieldLines, tableLines } from './table.ts';

export const shortImage = ({ image }: { readonly image: string }): string =>
  image.replace(/(@sha256:\w{12})\w+$/, '$1');

export const stackPlanLines = ({ apps }: StackPlan, paint: Paint): string[] =>
  tableLines(
    [
      { title: 'APP', cell: ({ name }) => name },
      { title: 'CHANGE', cell: ({ change }) => change },
      { title: 'REPLICAS', cell: ({ mode, replicas }) => (mode === 'replicated' ? replicas : mode) },
      { title: 'IMAGE', cell: shortImage },
      { title: 'URL', cell: ({ urls }) => (urls.length > 0 ? distinctUrls(urls).join(' ') : undefined) },
    ],
    apps,
    paint,
  );

function readiness({ runState, ready, finished = 0, replicas }: Stack['apps'][number]): string {
  if (finished === 0) return runState ?? `${ready}/${replicas}`;
  return finished === replicas ? 'finished' : `${ready}/${replicas - finished}, ${finished} finished`;
}

const originColumn = {
  title: 'FROM SOURCE',
  cell: ({ isFromSource }: Stack['apps'][number]) => (isFromSource ? 'yes' : 'no'),
};

const commitColumn = { title: 'COMMIT', cell: ({ commit }: Stack['apps'][number]) => commit?.slice(0, 7) };

export const stackAppLines = ({ apps }: Stack, paint: Paint): string[] =>
  tableLines(
    [
      { title: 'APP', cell: ({ name }) => name },
      { title: 'STATE', cell: ({ health }) => health, isState: true },
      { title: 'MODE', cell: ({ mode }) => mode },
      { title: 'READY', cell: readiness, isState: true },
      ...(new Set(apps.map(({ isFromSource }) => isFromSource)).size > 1 ? [originColumn] : []),
      ...(apps.some(({ commit }) => commit) ? [commitColumn] : []),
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
