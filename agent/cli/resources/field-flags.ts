import { type Command, Option } from 'commander';
import type { AnyValues, Field, Fields } from '../../../protocol/resources/fields.ts';
import type { Notation } from '../../../protocol/resources/notation.ts';
import { notationOf, withoutUnit } from '../../../protocol/resources/notation.ts';
import { usageError } from '../cli-error.ts';
import { setsField } from '../flags/field-errors.ts';
import { repeatable } from '../flags/option.ts';
import { readText } from '../local-file.ts';
import type { Session } from '../session.ts';

const FILE_MAX_BYTES = 128 * 1024;

const VALUE_NAMES: Partial<Record<Notation['type'], string>> = { text: 'value', list: 'value', map: 'key=value' };
const EXPECTED: Partial<Record<Notation['type'], string>> = {
  number: 'a number',
  duration: 'a duration such as 30s, 5m or 1h30m',
  size: 'a size such as 256m or 1.5g',
  rate: 'bytes per second, such as 50m',
  cores: 'a number of cores, such as 0.5 or 2',
  map: 'KEY=VALUE',
};

/** A secret is never an argument, because other users can see those. */
const isInFile = ({ isSecret, isMultiline }: Field): boolean => isSecret || isMultiline === true;

/** Returns the name of a field on the command line: `isShared` becomes `shared`, and `caPem` becomes `ca`. */
const flagNameOf = (name: string, { flag }: Field): string =>
  flag ??
  withoutUnit(name)
    .replace(/^(is|has|can)(?=[A-Z])|Pem$/, '')
    .replace(/(?<!^)[A-Z]/g, '-$&')
    .toLowerCase();

const longOf = (name: string, field: Field): string => `--${flagNameOf(name, field)}${isInFile(field) ? '-file' : ''}`;

function descriptionOf(field: Field, { write }: Notation): string {
  const notes = [
    isInFile(field) && "in a file, or '-' for stdin",
    ...Object.entries(field.when ?? {}).map(([other, rule]) => Array.isArray(rule) && `${other}: ${rule.join(', ')}`),
    field.isRequired && 'required',
    field.default !== undefined && `default: ${write(field.default)}`,
  ].filter(Boolean);
  const label = notes.length === 0 ? field.label : `${field.label} (${notes.join('; ')})`;
  return field.help === undefined ? label : `${label}. ${field.help.replace(/\.$/, '')}`;
}

function optionsOf(name: string, field: Field): Option[] {
  const notation = notationOf(name, field);
  const { type, choices } = notation;
  const long = longOf(name, field);
  const description = descriptionOf(field, notation);
  if (isInFile(field)) return [new Option(`${long} <file>`, description)];
  if (type === 'boolean')
    return [new Option(long, description), new Option(long.replace('--', '--no-'), `Turn ${long} off`)];
  const flags = `${long} <${VALUE_NAMES[type] ?? type}>`;
  if (type === 'list' || type === 'map')
    return [repeatable(flags, type === 'map' ? `${description}; KEY- removes one` : description)];
  return [choices ? new Option(flags, description).choices(choices) : new Option(flags, description)];
}

/** Adds a flag for each field. With `canUnset`, it also adds `--unset`, which removes the value of a field. */
export function addFieldFlags(command: Command, fields: Fields, canUnset = false): Command {
  const entries = Object.entries(fields);
  for (const [name, field] of entries)
    for (const flag of optionsOf(name, field)) command.addOption(setsField(flag, name));
  const optional = entries.flatMap(([name, field]) => (field.isRequired ? [] : flagNameOf(name, field)));
  if (!canUnset || optional.length === 0) return command;
  return command.addOption(
    repeatable('--unset <flag>', `Remove a value, or restore its default: ${optional.join(', ')}`),
  );
}

/** Converts the text of a field to its value. The line break at the end of a file or a prompt is not part of it. */
function parseField(name: string, field: Field, text: string): unknown {
  const { type, parse } = notationOf(name, field);
  const value = parse(field.isMultiline ? text : text.replace(/\r?\n$/, ''));
  if (value !== undefined) return value;
  const quoted = field.isSecret ? '' : ` '${text}'`;
  throw usageError(`${longOf(name, field)}: invalid value${quoted}: expected ${EXPECTED[type]}`);
}

/** Reads a map in the format of an environment file, with comments, `export` and quotes. An error never quotes a line. */
export function parseMapFile(flag: string, text: string): AnyValues {
  const pairs = text.split('\n').flatMap((line, index) => {
    if (/^\s*(#|$)/.test(line)) return [];
    const [, key, , value = ''] = /^(?:export +)?([^\s=]+)=(["']?)(.*)\2$/.exec(line.trim()) ?? [];
    if (key === undefined) throw usageError(`${flag}: line ${index + 1} is not KEY=VALUE`);
    return [[key, value]];
  });
  return Object.fromEntries(pairs);
}

/** Applies lines of `KEY=VALUE` and `KEY-` to a map. */
function changeMap(name: string, field: Field, before: unknown, text: string): AnyValues {
  const pairs = new Map(Object.entries(Object(before)));
  for (const line of text.split('\n')) {
    if (line.includes('=') || !line.endsWith('-'))
      for (const pair of Object.entries(Object(parseField(name, field, line)))) pairs.set(...pair);
    else if (!pairs.delete(line.slice(0, -1)))
      throw usageError(`${longOf(name, field)}: there is no ${line.slice(0, -1)} to remove`);
  }
  return Object.fromEntries(pairs);
}

/**
 * Returns the values that the flags of `addFieldFlags` give, with null for those of `--unset`. It reads the files that they name.
 *
 * @param stored fetches the item, whose maps keep the entries that no flag names
 */
export async function readFieldFlags(
  session: Session,
  fields: Fields,
  flags: AnyValues,
  stored?: () => Promise<AnyValues | undefined>,
): Promise<AnyValues> {
  const entries = Object.entries(fields);
  const given = entries.flatMap(([name, field]) => {
    const text = flags[new Option(longOf(name, field)).attributeName()];
    return text === undefined ? [] : { name, field, text: [text].flat().join('\n') };
  });
  const fromInput = given.filter(({ field, text }) => isInFile(field) && text === '-');
  if (fromInput.length > 1)
    throw usageError(
      `only one of ${fromInput.map(({ name, field }) => longOf(name, field)).join(', ')} can read stdin`,
    );
  const values: Record<string, unknown> = {};
  for (const { name, field, text } of given) {
    const content = isInFile(field) ? await readText(session.io.in, text, FILE_MAX_BYTES) : text;
    if (notationOf(name, field).type !== 'map') values[name] = parseField(name, field, content);
    else if (isInFile(field)) values[name] = parseMapFile(longOf(name, field), content);
    else values[name] = changeMap(name, field, (await stored?.())?.[name], content);
  }
  for (const flag of [flags.unset ?? []].flat()) {
    const [name] = entries.find((entry) => flagNameOf(...entry) === flag) ?? [];
    if (name === undefined) throw usageError(`--unset: there is no value called '${flag}'`, 'see --help for the names');
    if (values[name] !== undefined && values[name] !== null) throw usageError(`${flag} cannot be both set and unset`);
    values[name] = null;
  }
  return values;
}
