import { parseBytes, parseCores, parseDuration, writeBytes, writeCores, writeDuration } from '../units.ts';
import type { Field } from './fields.ts';

/** How the value of a field is written as text, in flags and in forms. A list or a map has one entry per line. */
export interface Notation {
  readonly type: 'text' | 'choice' | 'boolean' | 'number' | 'duration' | 'size' | 'rate' | 'cores' | 'list' | 'map';
  /** The values of a choice. */
  readonly choices?: readonly string[];
  /** Returns undefined for a text that is not in this notation. It does not check the field's schema. */
  parse(text: string): unknown;
  write(value: unknown): string;
}

const linesOf = (text: string): string[] => text.split(/\r?\n/).flatMap((line) => line.trim() || []);

const quantity = (type: Notation['type'], parse: Notation['parse'], write: (value: number) => string): Notation => ({
  type,
  parse,
  write: (value) => write(Number(value)),
});

const unitNotations: Readonly<Record<string, Notation>> = {
  BytesPerS: quantity('rate', (text) => parseBytes(text.replace(/\/s$/, '')), writeBytes),
  Bytes: quantity('size', parseBytes, writeBytes),
  Milli: quantity('cores', parseCores, writeCores),
  Ms: quantity('duration', parseDuration, writeDuration),
};
const UNIT = /(BytesPerS|Bytes|Milli|Ms)$/;

const number = quantity(
  'number',
  (text) => (/^\s*-?\d+(\.\d+)?(e-\d+)?\s*$/.test(text) ? Number(text) : undefined),
  String,
);

const typeNotations: Readonly<Record<string, Notation>> = {
  number,
  integer: number,
  boolean: { type: 'boolean', parse: (text) => text === 'true', write: String },
  array: { type: 'list', parse: linesOf, write: (value) => [value].flat().join('\n') },
  object: {
    type: 'map',
    parse(text) {
      const pairs = linesOf(text).map((line) => /^([^=]+)=(.*)$/.exec(line)?.slice(1) ?? []);
      return pairs.every((pair) => pair.length > 0) ? Object.fromEntries(pairs) : undefined;
    },
    write: (value) =>
      Object.entries(Object(value))
        .map((pair) => pair.join('='))
        .join('\n'),
  },
};

/** Returns the notation of a field. Declare a choice with `Type.Enum`, and lists and maps only of strings. */
export function notationOf(name: string, { schema }: Pick<Field, 'schema'>): Notation {
  const { type = '', enum: choices }: { type?: string; enum?: readonly string[] } = schema;
  if (choices !== undefined) return { type: 'choice', choices, parse: String, write: String };
  const unit = UNIT.exec(name)?.[0] ?? '';
  return unitNotations[unit] ?? typeNotations[type] ?? { type: 'text', parse: String, write: String };
}

/** Returns the name of a field for places whose values carry their unit: `intervalMs` becomes `interval`. */
export const withoutUnit = (name: string): string => name.replace(UNIT, '');
