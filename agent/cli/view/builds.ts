import type { Build } from '../../../protocol/schemas/stacks/build.ts';
import type { BuildDefinition } from '../../../protocol/schemas/stacks/build-definition.ts';
import { settingsOf } from '../../../protocol/stacks/build-settings.ts';
import {
  buildDurationMs,
  commitOf,
  deployKeyOf,
  deployStateOf,
  deploysOf,
  queueName,
  refName,
  reusedBuildOf,
} from '../../../protocol/stacks/build-summary.ts';
import { formatAge, formatDuration } from './format.ts';
import type { Paint } from './paint.ts';
import { type Column, fieldLines } from './table.ts';

const imageOf = ({ repository, result }: Build) => result && `${repository}:${result.tag}`;

function durationOf(build: Build, nowMs: number): string {
  const ms = buildDurationMs(build, nowMs);
  return ms === undefined ? '' : formatDuration(ms);
}

export const buildColumns = (nowMs: number): readonly Column<Build>[] => [
  { title: 'NAME', cell: queueName },
  { title: 'BUILD', cell: ({ number }) => number, isNumber: true },
  { title: 'STATE', cell: ({ state }) => state, isState: true },
  { title: 'SOURCE', cell: ({ source }) => (source.type === 'git' ? refName(source.ref) : 'upload') },
  { title: 'COMMIT', cell: (build) => commitOf(build)?.slice(0, 7) },
  { title: 'TRIGGER', cell: ({ trigger }) => trigger },
  { title: 'IMAGE', cell: imageOf },
  { title: 'DEPLOY', cell: deployStateOf, isState: true },
  { title: 'DURATION', cell: (build) => durationOf(build, nowMs), isNumber: true },
  { title: 'AGE', cell: ({ createdAt }) => formatAge(createdAt, nowMs), isNumber: true },
];

/** Formats the details of one build. */
export function buildLines(build: Build, nowMs: number, paint: Paint): string[] {
  const { source, result } = build;
  const fields = {
    build: `${queueName(build)} #${build.number} (${build.id})`,
    state: build.state,
    reason: build.detail,
    source: source.type === 'git' ? `${source.url} ${refName(source.ref)}` : 'uploaded directory',
    commit: commitOf(build),
    message: result?.subject,
    image: imageOf(build),
    digest: result?.digest,
    'unchanged since': reusedBuildOf(build),
    'base images': result?.baseImages.map(({ image }) => image).join(', '),
    host: build.attempts.map(({ hostName }) => hostName).join(', then '),
    duration: durationOf(build, nowMs),
    created: `${build.createdAt} by ${build.createdBy} (${build.trigger})`,
  };
  const deploys = deploysOf(build).flatMap(({ app, state, detail = [], operationId }) => [
    ['deploy', [app, state, detail].flat().join(': ')] as const,
    ['operation', operationId] as const,
  ]);
  return fieldLines([...Object.entries(fields), ...deploys], paint);
}

/** Formats a definition, with the settings that differ from the defaults. */
export function definitionLines(definition: BuildDefinition, paint: Paint): string[] {
  const { stack, name, revision, spec, updatedAt, updatedBy } = definition;
  const settings = Object.entries(settingsOf(spec)).flatMap(([setting, value]) => {
    const lines = typeof value === 'boolean' ? [value ? 'yes' : ''] : [value].flat().join('\n').trim().split('\n');
    return lines.map(
      (line, index) => [index === 0 ? setting.replace(/[A-Z]/g, ' $&').toLowerCase() : '', line] as const,
    );
  });
  return fieldLines(
    [
      ['definition', `${stack}/${name}`],
      ['revision', revision],
      ...settings,
      ['deploy key', deployKeyOf(spec.git)],
      ['updated', `${updatedAt} by ${updatedBy}`],
    ],
    paint,
  );
}
