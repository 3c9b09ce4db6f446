import { execFileSync, spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { diskFiles } from '../../../agent/cli/disk-files.ts';
import { formatNotice } from '../../../protocol/compose/format-notice.ts';
import { loadProject } from '../../../protocol/compose/load-project.ts';
import { mapProject } from '../../../protocol/compose/map-project.ts';
import type { Json } from '../../../protocol/compose/project.ts';
import type { StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import { round, table } from './results.ts';

type Services = Readonly<Record<string, Readonly<Record<string, Json>>>>;

const COMPARED_KEYS = ['image', 'command', 'entrypoint', 'environment', 'ports', 'volumes'];
/** Both tools get only these variables, besides a project's own .env file. */
const variables = { HOME: '/home/user', PATH: process.env.PATH ?? '' };

/** Returns the services as Docker Compose reads them, or undefined if it refuses the file. */
function readWithCompose(dockerCompose: string, path: string): Services | undefined {
  const args = ['-f', path, '--profile', '*', 'config', '--format', 'json'];
  const { status, stdout, error } = spawnSync(dockerCompose, args, {
    cwd: dirname(path),
    env: variables,
    encoding: 'utf8',
    timeout: 60_000,
    maxBuffer: 64 * 1024 ** 2,
  });
  if (error !== undefined) throw error;
  return status === 0 ? JSON.parse(stdout.replaceAll('$$', '$')).services : undefined;
}

/** Removes `create_host_path: true`, a default that only some versions of Docker Compose print. */
const comparable = (value: Json = null): Json =>
  JSON.parse(JSON.stringify(value, (key, field) => (key === 'create_host_path' && field ? undefined : field)));

function compare(path: string, expected: Services) {
  const { project, notices } = loadProject({
    files: diskFiles,
    workingDirectory: dirname(path),
    composeFiles: [path],
    variables,
    profiles: ['*'],
  });
  const mapped = project && mapProject(project, { stack: 'bench', files: diskFiles });
  const actual = (project?.model.services ?? {}) as Services;
  const differences = Object.keys({ ...expected, ...actual }).flatMap((name) =>
    COMPARED_KEYS.filter(
      (key) => !isDeepStrictEqual(comparable(expected[name]?.[key]), comparable(actual[name]?.[key])),
    ).map((key) => `services.${name}.${key}`),
  );
  const errors = [...notices, ...(mapped?.notices ?? [])].filter(({ level }) => level === 'error');
  return { isLoaded: project !== undefined, isAccepted: mapped?.document !== undefined, differences, errors };
}

/** Groups errors by their code and by the key of the service or resource. */
const reasonOf = ({ at, codedDetail, detail }: StackNotice): string =>
  `${codedDetail?.code ?? detail} (${at?.key.split(/[.[]/)[2] ?? at?.key.split('.')[0]})`;

/** Counts the files that each reason applies to, the most frequent one first. */
export function countReasons(refused: readonly { readonly errors: readonly StackNotice[] }[]) {
  const byReason = Map.groupBy(
    refused.flatMap(({ errors }) => [...new Set(errors.map(reasonOf))]),
    (reason) => reason,
  );
  return Object.fromEntries(
    [...byReason].sort(([, a], [, b]) => b.length - a.length).map(([reason, all]) => [reason, { files: all.length }]),
  );
}

/**
 * Reads each YAML file under `directory` that has a top-level `services` key, on its own and with all profiles. Only the files
 * that the program `dockerCompose` accepts count. Nothing is deployed.
 */
export function measureCorpus(directory: string, dockerCompose: string) {
  const version = execFileSync(dockerCompose, ['version', '--short'], { encoding: 'utf8' }).trim();
  const files = globSync('**/*.{yml,yaml}', { cwd: directory })
    .filter((file) => /^services:/m.test(new TextDecoder().decode(diskFiles.read(resolve(directory, file)))))
    .sort();
  const results = files.flatMap((file) => {
    const expected = readWithCompose(dockerCompose, resolve(directory, file));
    return expected === undefined ? [] : [{ file, ...compare(resolve(directory, file), expected) }];
  });
  if (results.length === 0) throw new Error(`Docker Compose ${version} accepts no file in ${directory}.`);

  const refused = results.filter(({ isAccepted }) => !isAccepted);
  const differing = results.filter(({ differences }) => differences.length > 0);
  const totals = {
    found: files.length,
    acceptedByCompose: results.length,
    loaded: results.filter(({ isLoaded }) => isLoaded).length,
    sameValues: results.length - differing.length,
    accepted: results.length - refused.length,
    acceptedPercent: round(100 * (1 - refused.length / results.length), 1),
  };
  const reasons = countReasons(refused);
  table(`Docker Compose ${version}`, { files: totals });
  table('reason for refusal', reasons);
  return {
    version,
    ...totals,
    reasons,
    disagreements: Object.fromEntries(differing.map(({ file, differences }) => [file, differences])),
    refused: Object.fromEntries(refused.map(({ file, errors }) => [file, errors.map(formatNotice)])),
  };
}
