import { usageError } from '../cli-error.ts';
import { parseName } from './values.ts';

/** Parses the `STACK/NAME` of a build definition. */
export function parseDefinition(text: string): { stack: string; definition: string } {
  const [stack = '', name, extra] = text.split('/');
  if (name === undefined || extra !== undefined)
    throw usageError(`invalid build definition '${text}': expected STACK/NAME`);
  return { stack: parseName(stack, 'stack'), definition: parseName(name, 'build definition') };
}

/** Parses `STACK/NAME` or `STACK`. */
export const parseStackOrDefinition = (text: string): { stack: string; definition?: string } =>
  text.includes('/') ? parseDefinition(text) : { stack: parseName(text, 'stack') };
