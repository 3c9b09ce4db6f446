import { formatNotice } from '../../../protocol/compose/format-notice.ts';
import type { Deploy } from '../../../protocol/schemas/stacks/deploy.ts';
import type { Stack } from '../../../protocol/schemas/stacks/stack.ts';
import { changedAppsOf, deployResultOf } from '../../../protocol/stacks/deploy-history.ts';
import { formatAge, printable } from './format.ts';
import type { Column } from './table.ts';

const APPS_SHOWN = 4;

function changesText(deploy: Deploy): string | undefined {
  const apps = changedAppsOf(deploy);
  if (apps.length === 0) return deploy.apps && 'none';
  return [...apps.slice(0, APPS_SHOWN), ...(apps.length > APPS_SHOWN ? [`${apps.length - APPS_SHOWN} more`] : [])].join(
    ', ',
  );
}

const causeText = ({ cause, rollbackTo }: Deploy): string =>
  rollbackTo === undefined ? cause : `${cause.replace('-', ' ')} to ${rollbackTo}`;

function noteOf({ number, undoneBy }: Deploy, { deploy: current }: Stack): string | undefined {
  if (number === current?.number) return 'current';
  return undoneBy === undefined ? undefined : `undone by ${undoneBy}`;
}

export const deployColumns = (stack: Stack, nowMs: number): Column<Deploy>[] => [
  { title: 'DEPLOY', cell: ({ number }) => number },
  { title: 'STATE', cell: deployResultOf, isState: true },
  { title: 'NOTE', cell: (deploy) => noteOf(deploy, stack) },
  { title: 'CAUSE', cell: causeText },
  { title: 'BY', cell: ({ createdBy, author, rollbackTo }) => createdBy ?? (rollbackTo ? undefined : author) },
  { title: 'AGE', cell: ({ createdAt }) => formatAge(createdAt, nowMs), isNumber: true },
  { title: 'CHANGES', cell: changesText },
  ...(stack.deploys?.some(({ commit }) => commit)
    ? [
        {
          title: 'COMMIT',
          cell: ({ commit, subject = '' }: Deploy) => commit && `${commit.slice(0, 7)} ${subject}`.trim(),
        },
      ]
    : []),
];

/** Says of a deploy what its row has no room for: its warnings, why it waits or has failed, and where the logs of its builds are. */
export function deployRemarks(stack: string, deploy: Deploy, isReasonShown = false): string[] {
  const { number, detail, builds, notices, operationId } = deploy;
  const state = deployResultOf(deploy);
  const hasLogs = state === 'building' || (state === 'failed' && operationId === undefined);
  return [
    ...notices
      .filter(({ level }) => level === 'warning')
      .map((each) => `deploy ${number} warning: ${formatNotice(each)}`),
    ...(detail === undefined || isReasonShown ? [] : [`deploy ${number} ${state}: ${detail}`]),
    ...(hasLogs ? builds : []).map(
      ({ services, buildId }) => `build log of ${services[0]}: shoal build logs ${stack} ${buildId}`,
    ),
  ].map((text) => printable(text.replaceAll('\n', '\n  ')));
}

/** Says that a rollback keeps a commit from being deployed, and how to end that. */
export const holdText = ({ name, git }: Stack): string | undefined =>
  git?.hold &&
  `deploy ${git.hold.deploy} holds until a new commit arrives; to deploy ${git.hold.commit.slice(0, 7)} again: shoal stack deploy ${name} --head`;
