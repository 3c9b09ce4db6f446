import type { DomainCheck } from '../../../protocol/schemas/traffic/domain-check.ts';
import { printableLine } from './format.ts';

/** Formats the state of a route's name. Unless it works, the records follow in the notation of a zone file. */
export const domainLines = ({ state, detail, records }: DomainCheck): string[] =>
  [
    `dns: ${detail}`,
    ...(state === 'ready' || records.length === 0
      ? []
      : [
          'records to have at your DNS provider:',
          ...records.map(({ name, type, value }) => `  ${name}.  ${type}  ${value}${type === 'CNAME' ? '.' : ''}`),
        ]),
  ].map(printableLine);
