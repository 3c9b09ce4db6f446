import { minVersion, satisfies, validRange } from 'semver';
import { ShoalError } from '../errors.ts';
import { msg } from '../messages/message.ts';
import type { SourceFiles } from './source-files.ts';

/** A file, and the version or range in it, in npm's syntax. */
export type VersionRequest = readonly [path: string, range: string | undefined];

const RANGE_LENGTH_MAX = 128;

/**
 * Returns the version part of an image's tag for the first request that has a range.
 *
 * @param series the versions to prefer, starting with the default. Others can be requested too.
 * @throws ShoalError invalid-request
 */
export function chooseVersion(series: readonly [string, ...string[]], requests: readonly VersionRequest[]): string {
  const [path = '', range = '*'] = requests.find(([, each]) => each) ?? [];
  const lowest = range.length <= RANGE_LENGTH_MAX && validRange(range) ? minVersion(range) : null;
  if (lowest === null)
    throw new ShoalError(
      'invalid-request',
      msg('detect.invalid-version', { path, version: range.slice(0, 64), example: series[0] }),
    );
  const { major, minor, patch } = lowest;
  const tags = [...series, ...(series[0].includes('.') ? [] : [`${major}`]), `${major}.${minor}`];
  // A short tag follows the latest release of its series, so the range must allow any.
  return tags.find((tag) => satisfies(`${tag}.999.999`.split('.', 3).join('.'), range)) ?? `${major}.${minor}.${patch}`;
}

/** Reads a file such as `.nvmrc`. */
export const versionFile = (files: SourceFiles, path: string): VersionRequest => [
  path,
  files.get(path)?.match(/^[^\s#]+/m)?.[0],
];

/** Reads a tool's version from the file of asdf and mise. */
export const toolVersion = (files: SourceFiles, tool: string): VersionRequest => [
  '.tool-versions',
  files.get('.tool-versions')?.match(new RegExp(`^${tool} +(\\d[\\d.]*)`, 'm'))?.[1],
];
