import { refName, STACK_POLL_MS } from '../../../protocol/build-summary.ts';
import { formatNotice } from '../../../protocol/compose/format-notice.ts';
import type { BuildWebhook } from '../../../protocol/schemas/stacks/build-trigger.ts';
import type { GitSettings, GitStack, Push } from '../../../protocol/schemas/stacks/git-stack.ts';
import type { Stack } from '../../../protocol/schemas/stacks/stack.ts';
import { writeDuration } from '../../../protocol/units.ts';
import { formatAge, printable } from './format.ts';
import type { Paint } from './paint.ts';
import { type Column, tableLines } from './table.ts';

export const publicKeyOf = ({ auth }: GitSettings) => (auth?.type === 'deploy-key' ? auth.publicKey : undefined);

export const commitText = ({ ref, commit, subject = '' }: Pick<Push, 'ref' | 'commit' | 'subject'>): string =>
  `${commit.slice(0, 7)} of ${refName(ref)}: ${subject}`;

/** Says how a stack learns of new commits. */
export function arrivalText({ pollIntervalMs = STACK_POLL_MS }: GitSettings, { isEnabled }: BuildWebhook): string {
  const ways = [
    isEnabled ? 'webhook' : [],
    pollIntervalMs > 0 ? `polling every ${writeDuration(pollIntervalMs)}` : [],
  ].flat();
  return ways.length > 0 ? `deployed automatically (${ways.join(', ')})` : 'not deployed automatically';
}

export const commitColumn: Column<Stack['revisions'][number]> = {
  title: 'COMMIT',
  cell: ({ commit }) => commit?.slice(0, 7),
};

/** The commit that a stack runs, which is not that of its last push if that has failed or waits. */
export const gitColumns: readonly Column<Stack>[] = [
  { title: 'COMMIT', cell: ({ revisions }) => revisions.at(-1)?.commit?.slice(0, 7) },
  { title: 'LAST PUSH', cell: ({ git }) => (git?.problem ? 'unreachable' : git?.push?.state), isState: true },
  {
    title: 'SOURCE',
    cell: ({ git, preview }) =>
      preview ? `preview #${preview.number} of ${preview.parent}` : git && `${git.url} ${git.branch ?? ''}`,
  },
];

/** Returns the fields that `shoal stack show` prints for a repository. */
export const repositoryFields = ({ settings, head, problem }: GitStack, webhook: BuildWebhook | undefined) => ({
  repository: settings.url,
  branch: head && !head.ref.startsWith('refs/heads/') ? head.ref : (settings.branch ?? (head && refName(head.ref))),
  'new commits': webhook && arrivalText(settings, webhook),
  'compose files': settings.composeFiles?.join(' '),
  'edited files': [
    settings.compose ? 'compose.yaml' : [],
    Object.keys(settings.dockerfiles ?? {}).map((service) => `Dockerfile of ${service}`),
  ]
    .flat()
    .join(', '),
  login: settings.auth && `${settings.auth.type} in secret ${settings.auth.secret}`,
  'deploy key': publicKeyOf(settings),
  problem: problem?.detail,
});

/** Formats the pushes, oldest first, and then the warnings of the latest one, and why it waits or has failed. */
export function pushLines({ name, pushes }: GitStack, nowMs: number, paint: Paint): string[] {
  const [latest] = pushes;
  if (latest === undefined) return [`no commit is deployed yet; to deploy one: shoal stack deploy ${name}`];
  const table = tableLines(
    [
      { title: 'PUSH', cell: ({ commit }) => commit.slice(0, 7) },
      { title: 'STATE', cell: ({ state }) => state, isState: true },
      { title: 'TRIGGER', cell: ({ trigger }) => trigger },
      { title: 'AGE', cell: ({ createdAt }) => formatAge(createdAt, nowMs), isNumber: true },
      { title: 'BUILT', cell: ({ builds }) => builds.flatMap(({ services }) => services).join(',') },
      { title: 'MESSAGE', cell: ({ subject }) => subject },
    ],
    pushes.toReversed(),
    paint,
  );
  const { commit, state, detail, builds, notices, operationId } = latest;
  const hasLogs = state === 'building' || (state === 'failed' && operationId === undefined);
  const remarks = [
    ...notices
      .filter(({ level }) => level === 'warning')
      .map((each) => `${commit.slice(0, 7)} warning: ${formatNotice(each).replaceAll('\n', '\n  ')}`),
    ...(detail === undefined ? [] : [`${commit.slice(0, 7)} ${state}: ${detail.replaceAll('\n', '\n  ')}`]),
    ...(hasLogs ? builds : []).map(
      ({ services, buildId }) => `build log of ${services[0]}: shoal build logs ${name} ${buildId}`,
    ),
  ];
  return remarks.length === 0 ? table : [...table, '', ...remarks.map((line) => printable(line))];
}
