import type { Command } from 'commander';
import { pointerKeys } from '../../../protocol/json-pointer.ts';
import { CliError } from '../cli-error.ts';

/** API fields whose flag has a different name. Other fields match their flag once the unit suffix is removed. */
const FLAGS_BY_FIELD: ReadonlyMap<string, string> = new Map([
  ['canary/count', 'canary'],
  ['caPem', 'caFile'],
  ['certPem', 'cert'],
  ['constraints', 'constraint'],
  ['expiresIn', 'expires'],
  ['files', 'configFile'],
  ['health/command', 'healthCmd'],
  ['hosts', 'host'],
  ['keyPem', 'key'],
  ['labels', 'label'],
  ['maxUses', 'uses'],
  ['networkMode', 'network'],
  ['networks', 'network'],
  ['operationId', 'operation'],
  ['ports', 'publish'],
  ['traffic/cookie', 'canaryCookie'],
  ['traffic/header', 'canaryHeader'],
  ['volumes', 'volume'],
]);

/**
 * Rewrites an API error so that it names the user's flags instead of JSON pointers: `/spec/ports/0/host` becomes
 * `--publish`. A pointer stays if the user did not pass its flag, because the value then came from a file or an
 * earlier version.
 */
export function withFlagNames(error: CliError, command: Command): CliError {
  const { problem, exitCode } = error;
  const pointers = (problem?.errors ?? []).map(({ pointer }) => pointer);
  if (pointers.length === 0) return error;
  if (pointers.length === 1 && pointers[0] === '/spec/memoryBytes' && isMemoryMissing(command)) {
    return new CliError(exitCode, '--memory is required because the group has no default memory limit', {
      next: 'add --memory SIZE, or set a default: shoal group create GROUP --default-memory SIZE',
      problem,
      cause: error,
    });
  }
  const rename = (text: string): string =>
    text.replace(/(?<![^\s(])\/[^\s:;,]*[^\s:;,.]/g, (word) =>
      pointers.includes(word) ? (flagFor(word, command) ?? word) : word,
    );
  const lines = error.lines.map(rename);
  return new CliError(exitCode, rename(error.message), { lines, next: error.next, problem, cause: error });
}

const isGiven = (command: Command, name: string): boolean => command.getOptionValueSource(name) === 'cli';

const isMemoryMissing = (command: Command): boolean => !['memory', 'file'].some((name) => isGiven(command, name));

/** Finds the flag that set a field. `/spec/health/intervalMs` may come from `--health-interval` or `--health`. */
function flagFor(pointer: string, command: Command): string | undefined {
  const [outer = '', inner = ''] = pointerKeys(pointer.replace(/^\/(spec|rollout|retention)(?=\/)/, '')).map((key) =>
    key.replace(/(BytesPerS|Bytes|Milli|Ms)$/, ''),
  );
  const nested = FLAGS_BY_FIELD.get(`${outer}/${inner}`) ?? outer + inner.charAt(0).toUpperCase() + inner.slice(1);
  const name = [nested, FLAGS_BY_FIELD.get(outer) ?? outer, ...(outer === 'traffic' ? [inner] : [])].find((each) =>
    isGiven(command, each),
  );
  return command.options.find((flag) => flag.attributeName() === name)?.long;
}
