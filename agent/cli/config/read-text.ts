import { usageError } from '../cli-error.ts';
import type { TextRule } from './kind.ts';
import { isMapping } from './values.ts';
import type { YamlFile } from './yaml-file.ts';

/*
 * Reads a secret, a variable or the content of a file.
 *
 * - It can be a reference: `{env: MESH_NAME}` or `{file: PATH}`. A secret must be one, so that it stays out of git.
 * - Other texts can also be written in place, and the content of a file also as `{base64: TEXT}`.
 * - A reference that is not set is no error here, because the mesh may have a value to keep.
 */

/** Files from a repository can name only variables with this prefix, and so cannot take the credentials of a CI job. */
export const ENV_PREFIX = 'MESH_';

/** What the files may read. Paths are relative to their root. */
export interface Surroundings {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The variables that the user allows besides those with `ENV_PREFIX`. */
  readonly allowedEnv: readonly string[];
  /** Returns undefined if the file does not exist. @throws CliError if it is outside the root */
  read(path: string): Buffer | undefined;
  /** Lists the files below a directory, relative to it. @throws CliError */
  list(directory: string): readonly { readonly path: string; readonly isExecutable: boolean }[];
}

type TextResult = { readonly isSet: true; readonly text: string } | { readonly isSet: false; readonly reason: string };

/** Returns a text in the form that its rule asks for. @throws CliError if the value is invalid, or names what files may not read */
export function readText(value: unknown, rule: TextRule, file: YamlFile, surroundings: Surroundings): TextResult {
  const inPlace = bytesInPlace(value, rule);
  if (inPlace !== undefined) return { isSet: true, text: encode(inPlace, rule) };

  const { type, name } = parseReference(value, rule);
  if (type === 'env') {
    const text = readVariable(name, surroundings);
    // An empty variable counts as not set, because CI systems pass unknown variables that way.
    return text ? referencedText(Buffer.from(text), rule) : { isSet: false, reason: `the variable ${name} is not set` };
  }
  const bytes = surroundings.read(file.resolvePath(name));
  const isMissing = bytes === undefined || (bytes.length === 0 && rule.level === 'secret');
  return isMissing ? { isSet: false, reason: `the file ${name} is missing or empty` } : referencedText(bytes, rule);
}

const encode = (bytes: Buffer, { form }: TextRule): string => bytes.toString(form === 'base64' ? 'base64' : 'utf8');

function referencedText(bytes: Buffer, rule: TextRule): TextResult {
  const text = encode(bytes, rule);
  return { isSet: true, text: rule.form === 'line' ? text.replace(/\r?\n$/, '') : text };
}

/** Returns the content of a value that is written in place, if its rule allows that. */
function bytesInPlace(value: unknown, { level }: TextRule): Buffer | undefined {
  if (typeof value === 'string' && level !== 'secret') return Buffer.from(value);
  if (level !== 'file' || !isMapping(value) || typeof value.base64 !== 'string') return undefined;
  const other = Object.keys(value).find((key) => key !== 'base64');
  if (other !== undefined) throw usageError(`unknown key ${other} beside base64`);
  return Buffer.from(value.base64, 'base64');
}

function parseReference(value: unknown, { level }: TextRule): { type: 'env' | 'file'; name: string } {
  const [[type, name] = [], ...others] = isMapping(value) ? Object.entries(value) : [];
  if ((type === 'env' || type === 'file') && typeof name === 'string' && others.length === 0) return { type, name };
  const expected = level === 'secret' ? 'a reference' : 'a text, or a reference';
  throw usageError(`expected ${expected}: {env: ${ENV_PREFIX}NAME} or {file: PATH}`);
}

function readVariable(name: string, { env, allowedEnv }: Surroundings): string | undefined {
  if (/^SHOAL_/i.test(name)) throw usageError(`${name} belongs to the CLI, so files cannot read it`);
  if (!name.startsWith(ENV_PREFIX) && !allowedEnv.includes(name))
    throw usageError(
      `files can read only variables that start with ${ENV_PREFIX}; rename it, or use: shoal apply --allow-env ${name}`,
    );
  return env[name];
}
