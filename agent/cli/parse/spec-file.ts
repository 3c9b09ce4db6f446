import { exitCodes } from '../../../protocol/errors.ts';
import { closestName } from '../../../protocol/foundation/closest-name.ts';
import { isMapping } from '../../../protocol/foundation/setting-reader.ts';
import type { AutoscalePolicy } from '../../../protocol/schemas/stacks/autoscale.ts';
import type { RouteRequest } from '../../../protocol/schemas/traffic/route.ts';
import type { AppMode } from '../../../protocol/schemas/workloads/app.ts';
import { extraFields } from '../../../protocol/workloads/extra-containers.ts';
import { expandShorthands, shorthands } from '../../../protocol/workloads/spec-shorthands.ts';
import { CliError, usageError } from '../cli-error.ts';
import { autoscaleOfSpec } from './autoscale.ts';
import { filesOfSpec, type ReadFile } from './config-file.ts';
import { type CronSettings, splitCronSettings } from './cron.ts';
import { routesOfSpec } from './route.ts';
import type { DraftSpec } from './spec.ts';
import { parseCpu, parseCpuReservation, parseDuration, parseMemory, parseMode, parseReplicas } from './values.ts';

/** The content of a `--file`. The server validates the spec and names any invalid field. */
export interface SpecFile extends CronSettings {
  readonly spec: DraftSpec;
  readonly mode?: AppMode;
  readonly replicas?: number;
  readonly autoscale?: AutoscalePolicy | null;
  readonly cluster?: string;
  readonly routes?: readonly RouteRequest[];
}

/**
 * Parses a spec in YAML or JSON. It has the fields of a version in the API, plus the shorthands `memory: 256m`,
 * `cpu: 0.5`, `stopGrace: 5s`, `mode`, `replicas`, `cluster`, `routes`, `autoscale`, a network's name alone, and `source: ./local` for a
 * file's content. The YAML that the console's deploy form shows is accepted too.
 *
 * @param readFile resolves relative paths against the spec file's directory
 * @throws CliError with exit code 2 if the document is not a mapping or has an invalid value
 */
export async function parseSpecFile(text: string, name: string, readFile: ReadFile): Promise<SpecFile> {
  const document = await parseYaml(text, name);
  if (!isMapping(document)) throw usageError(`${name}: expected a mapping with fields such as 'image: nginx'`);
  if ('services' in document || 'include' in document)
    throw usageError(`${name} is a Compose file, not the spec of one app`, `shoal stack deploy NAME -f ${name}`);
  const { cron, rest } = splitCronSettings(document, name);
  const { mode, replicas, cluster, routes, autoscale, ...fields } = rest;
  const written = 'spec' in fields ? specOfRequest(fields, name) : fields;
  const errors: string[] = [];
  const collecting =
    <T>(field: string, parse: (text: string) => T) =>
    (text: string): T | undefined => {
      try {
        return parse(text);
      } catch (error) {
        if (!(error instanceof CliError)) throw error;
        errors.push(`${field}: ${error.message}`);
        return undefined;
      }
    };
  const read = expandShorthands(written, {
    memory: collecting('memory', parseMemory),
    memoryReservation: collecting('memoryReservation', parseMemory),
    cpu: collecting('cpu', parseCpu),
    cpuReservation: collecting('cpuReservation', parseCpuReservation),
    shmSize: collecting('shmSize', parseMemory),
    stopGrace: collecting('stopGrace', parseDuration),
    timeout: collecting('timeout', parseDuration),
  });
  const appMode = mode === undefined ? undefined : collecting('mode', parseMode)(String(mode));
  const count = replicas === undefined ? undefined : collecting('replicas', parseReplicas)(String(replicas));
  if (errors.length > 0) throw await invalidFile(name, errors, Object.keys(written));
  if (!read.ok) throw usageError(`${name}: ${read.detail}`);
  const withFiles = (container: Readonly<Record<string, unknown>>): Record<string, unknown> =>
    'files' in container ? { ...container, files: filesOfSpec(container.files, name, readFile) } : { ...container };
  const spec = withFiles(read.spec);
  for (const field of extraFields) {
    const extras = spec[field];
    if (Array.isArray(extras))
      spec[field] = extras.map((extra: unknown) => (isMapping(extra) ? withFiles(extra) : extra));
  }
  return {
    spec,
    ...cron,
    ...(appMode === undefined ? {} : { mode: appMode }),
    ...(count === undefined ? {} : { replicas: count }),
    ...(autoscale === undefined ? {} : { autoscale: autoscaleOfSpec(autoscale, name) }),
    ...(cluster === undefined ? {} : { cluster: String(cluster) }),
    ...(routes === undefined ? {} : { routes: routesOfSpec(routes, name) }),
  };
}

/** Creates one error for all invalid values. It adds the unknown keys, because the server will not get to report them. */
async function invalidFile(name: string, errors: readonly string[], keys: readonly string[]): Promise<CliError> {
  const { VersionSpec } = await import('../../../protocol/schemas/workloads/version.ts');
  const known = Object.keys({ ...VersionSpec.properties, ...shorthands });
  const unknown = keys
    .filter((key) => !known.includes(key))
    .map((key) => {
      const closest = closestName(key, known);
      return `${key}: unknown field${closest === undefined ? '' : `; did you mean "${closest}"?`}`;
    });
  const lines = [...errors, ...unknown];
  if (lines.length === 1) return usageError(`${name}: ${lines[0]}`);
  return new CliError(exitCodes.usage, `${name} has ${lines.length} invalid fields`, { lines });
}

/** Extracts the spec from a whole deploy request, which is what the console writes. */
function specOfRequest({ spec, ...rest }: Readonly<Record<string, unknown>>, name: string) {
  const [other] = Object.keys(rest);
  if (other !== undefined)
    throw usageError(`${name}: unsupported field '${other}'; pass it as a flag instead (see shoal deploy --help)`);
  if (!isMapping(spec)) throw usageError(`${name}: 'spec' must be a mapping with fields such as 'image: nginx'`);
  return spec;
}

async function parseYaml(text: string, name: string): Promise<unknown> {
  const { parse } = await import('../yaml.ts');
  try {
    return parse(text, { maxAliasCount: 100 });
  } catch (error) {
    throw usageError(`${name}: ${error instanceof Error ? (error.message.split('\n')[0] ?? '') : 'cannot be read'}`);
  }
}
