import type { BuildWebhook } from '../../../protocol/schemas/stacks/build-trigger.ts';
import type { GitSettings, GitStack, Push } from '../../../protocol/schemas/stacks/git-stack.ts';
import type { Stack } from '../../../protocol/schemas/stacks/stack.ts';
import { DEFAULT_POLL_MS, deployKeyOf, refName } from '../../../protocol/stacks/build-summary.ts';
import { writeDuration } from '../../../protocol/units.ts';
import type { Column } from './table.ts';

export const commitText = ({ ref, commit, subject = '' }: Pick<Push, 'ref' | 'commit' | 'subject'>): string =>
  `${commit.slice(0, 7)} of ${refName(ref)}: ${subject}`;

/** Says how a stack learns of new commits. */
export function arrivalText({ pollIntervalMs = DEFAULT_POLL_MS }: GitSettings, { isEnabled }: BuildWebhook): string {
  const ways = [
    isEnabled ? 'webhook' : [],
    pollIntervalMs > 0 ? `polling every ${writeDuration(pollIntervalMs)}` : [],
  ].flat();
  return ways.length > 0 ? `deployed automatically (${ways.join(', ')})` : 'not deployed automatically';
}

/** The commit that a stack runs, which is not that of its last push if that has failed or waits. */
export const gitColumns: readonly Column<Stack>[] = [
  { title: 'COMMIT', cell: ({ deploy }) => deploy?.commit?.slice(0, 7) },
  {
    title: 'SOURCE',
    cell: ({ git, preview }) =>
      preview
        ? `preview #${preview.number} of ${preview.parent}`
        : git && `${git.url} ${git.branch ?? ''}${git.problem ? ' (unreachable)' : ''}`,
  },
];

/** Returns the fields that `shoal stack show` prints for a repository. */
export const repositoryFields = ({ settings, head, problem }: GitStack, webhook: BuildWebhook | undefined) => ({
  repository: settings.url,
  branch: head && !head.ref.startsWith('refs/heads/') ? head.ref : (settings.branch ?? (head && refName(head.ref))),
  'git tags': settings.tag,
  'base images': settings.rebuildOnBaseChange ? 'rebuilt when they change' : undefined,
  'new commits': webhook && arrivalText(settings, webhook),
  'compose files': settings.composeFiles?.join(' '),
  'edited files': [
    settings.compose ? 'compose.yaml' : [],
    Object.keys(settings.dockerfiles ?? {}).map((service) => `Dockerfile of ${service}`),
  ]
    .flat()
    .join(', '),
  login: settings.auth && `${settings.auth.type} in secret ${settings.auth.secret}`,
  'deploy key': deployKeyOf(settings),
  problem: problem?.detail,
});
