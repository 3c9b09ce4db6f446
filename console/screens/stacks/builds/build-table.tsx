import type { ApiQuery } from '../../../../protocol/api-client.ts';
import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import {
  buildDurationMs,
  commitOf,
  deployStateOf,
  queueName,
  refName,
} from '../../../../protocol/stacks/build-summary.ts';
import { formatElapsed } from '../../../format/time.ts';
import type { Tone } from '../../../format/tone.ts';
import { nowMs } from '../../../store/clock.ts';
import { linkTo } from '../../../store/link.ts';
import { useList } from '../../../store/resource.ts';
import { buildText } from '../../../text/build-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { Badge, Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

const tones = {
  queued: 'idle',
  running: 'busy',
  succeeded: 'ok',
  failed: 'bad',
  cancelled: 'idle',
  superseded: 'idle',
  pending: 'busy',
  deploying: 'busy',
  skipped: 'idle',
  built: 'ok',
  ignored: 'idle',
} as const satisfies Record<string, Tone>;

/** Shows the state of a build, of its rollout or of a webhook delivery. */
export function BuildStatus({ state, isBadge }: { readonly state: keyof typeof tones; readonly isBadge?: boolean }) {
  const View = isBadge ? Badge : Status;
  return <View tone={tones[state]}>{buildText(`state.${state}`)}</View>;
}

/** Loads builds, newest first. */
export const useBuilds = (query: ApiQuery<'listBuilds'>) =>
  useList('listBuilds', { query, topics: ['builds'], keyOf: ({ id }) => id });

export const buildLink = ({ stack, id }: Build): string => linkTo(['builds', stack, id]);

export const buildTitle = (build: Build): string => `${queueName(build)} #${build.number}`;

export function BuildDuration({ build }: { readonly build: Build }) {
  const ms = buildDurationMs(build, nowMs.value);
  return <>{ms === undefined ? '–' : formatElapsed(ms)}</>;
}

/** Shows the ref, the commit and the commit message of a build. */
export function BuildCommit({ build }: { readonly build: Build }) {
  const commit = commitOf(build);
  if (build.source.type === 'upload') return <>{buildText('upload')}</>;
  return (
    <span class="wrap">
      {refName(build.source.ref)} <code title={commit}>{commit?.slice(0, 7)}</code>{' '}
      <span class="muted">{build.result?.subject}</span>
    </span>
  );
}

/** Lists builds. Set `hasNames` if they belong to several definitions. */
export function BuildTable({ builds, hasNames }: { readonly builds: readonly Build[]; readonly hasNames?: boolean }) {
  const columns: readonly Column<Build>[] = [
    {
      label: buildText('build'),
      cell: (build) => <a href={buildLink(build)}>{hasNames ? buildTitle(build) : `#${build.number}`}</a>,
    },
    { label: t('column.state'), cell: ({ state }) => <BuildStatus state={state} /> },
    { label: buildText('source'), cell: (build) => <BuildCommit build={build} /> },
    { label: buildText('trigger'), cell: ({ trigger }) => buildText(`trigger.${trigger}`) },
    {
      label: buildText('rollout'),
      isOptional: true,
      cell: (build) => {
        const state = deployStateOf(build);
        return state && <BuildStatus state={state} />;
      },
    },
    { label: buildText('duration'), isNumber: true, cell: (build) => <BuildDuration build={build} /> },
    { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
  ];
  return (
    <Panel title={buildText('recent')} isFlush>
      {builds.length === 0 ? (
        <Empty title={buildText('noBuilds')} />
      ) : (
        <Table caption={buildText('recent')} columns={columns} items={builds} keyOf={({ id }) => id} />
      )}
    </Panel>
  );
}
