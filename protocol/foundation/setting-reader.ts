/** Reads typed values from the settings that users write in flags and files. */
import { type Message, msg } from '../messages/message.ts';
import { parseDuration } from '../units.ts';

/** Converts text to a value. `parse` returns undefined if the text is invalid. */
export interface Reader<T> {
  readonly parse: (text: string) => T | undefined;
  readonly invalid: (text: string) => Message;
}

export const duration: Reader<number> = {
  parse: parseDuration,
  invalid: (text) => msg('ingress.setting-duration', { text }),
};

export const integer = (min: number, max: number): Reader<number> => ({
  parse: (text) => (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max ? Number(text) : undefined),
  invalid: (text) => msg('ingress.setting-integer', { text, min, max }),
});

/** Creates a reader whose error shows an example. */
export const like = <T>(example: string, parse: Reader<T>['parse']): Reader<T> => ({
  parse,
  invalid: (text) => msg('policy-settings.invalid', { text, example }),
});

/** Extends a reader with the word `none`. */
export const orNone = <T>(reader: Reader<T>, none: T): Reader<T> => ({
  ...reader,
  parse: (text) => (text === 'none' ? none : reader.parse(text)),
});

export const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns the text of a single value, or undefined for a list, a mapping or null. */
export const textOf = (value: unknown): string | undefined => (typeof value === 'object' ? undefined : String(value));

export const withoutUndefined = <T extends object>(fields: T) =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as {
    [Key in keyof T]?: Exclude<T[Key], undefined>;
  };
