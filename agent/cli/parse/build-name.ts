import { usageError } from '../cli-error.ts';
import { parseName } from './values.ts';

/** Parses the `GROUP/NAME` of a build definition. */
export function parseDefinition(text: string): { group: string; definition: string } {
  const [group = '', name, extra] = text.split('/');
  if (name === undefined || extra !== undefined)
    throw usageError(`invalid build definition '${text}': expected GROUP/NAME`);
  return { group: parseName(group, 'group'), definition: parseName(name, 'build definition') };
}

/** Parses `GROUP/NAME` or `GROUP`. */
export const parseGroupOrDefinition = (text: string): { group: string; definition?: string } =>
  text.includes('/') ? parseDefinition(text) : { group: parseName(text, 'group') };
