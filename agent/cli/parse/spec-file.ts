import { expandShorthands } from '../../../protocol/spec-shorthands.ts';
import { usage } from '../failure.ts';
import { filesOfSpec, type ReadFile } from './config-file.ts';
import type { DraftSpec } from './spec.ts';
import { parseCpu, parseDuration, parseMemory, parseReplicas } from './values.ts';

/** What a file given with `-f` says. The server checks the spec itself and names the field that is wrong. */
export interface SpecFile {
  readonly spec: DraftSpec;
  readonly replicas?: number;
  readonly cluster?: string;
}

/**
 * Reads a spec in YAML or JSON. Its fields are those of a version in the API; `memory: 256m`, `cpu: 0.5`,
 * `stopGrace: 5s`, `replicas` and `cluster` are understood too, and `source: ./local` for the content of a file. So is what the console's
 * form shows as YAML.
 *
 * @param readFile relative paths are meant from where the spec file is
 * @throws CliFailure with exit code 2 when it is not one mapping, or a value cannot be read
 */
export async function parseSpecFile(text: string, name: string, readFile: ReadFile): Promise<SpecFile> {
  const document = await parseYaml(text, name);
  if (!isMapping(document)) throw usage(`${name}: expected fields like 'image: nginx', got something else`);
  const { replicas, cluster, ...fields } = document;
  const written = 'spec' in fields ? specOfRequest(fields, name) : fields;
  const read = expandShorthands(written, { memory: parseMemory, cpu: parseCpu, stopGrace: parseDuration });
  if (!read.ok) throw usage(`${name}: ${read.detail}`);
  const spec: Record<string, unknown> = { ...read.spec };
  if ('files' in spec) spec.files = filesOfSpec(spec.files, name, readFile);
  return {
    spec,
    ...(replicas === undefined ? {} : { replicas: parseReplicas(String(replicas)) }),
    ...(cluster === undefined ? {} : { cluster: String(cluster) }),
  };
}

const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The console writes a whole request, with the spec as a part of it. */
function specOfRequest({ spec, ...rest }: Readonly<Record<string, unknown>>, name: string) {
  const [other] = Object.keys(rest);
  if (other !== undefined)
    throw usage(`${name}: ${other} is no part of the spec; "shoal deploy --help" names the flags`);
  if (!isMapping(spec)) throw usage(`${name}: expected fields like 'image: nginx' below spec`);
  return spec;
}

async function parseYaml(text: string, name: string): Promise<unknown> {
  const { parse } = await import('../yaml.ts');
  try {
    return parse(text, { maxAliasCount: 100 });
  } catch (error) {
    throw usage(`${name}: ${error instanceof Error ? (error.message.split('\n')[0] ?? '') : 'cannot be read'}`);
  }
}
