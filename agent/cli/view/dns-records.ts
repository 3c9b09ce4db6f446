import type { DnsRecord } from '../../../protocol/schemas/traffic/dns-zone.ts';
import type { Column } from './table.ts';

/** Shows DNS records as in a zone file. */
export const recordColumns: readonly Column<DnsRecord>[] = [
  { title: 'NAME', cell: ({ name }) => `${name}.` },
  { title: 'TYPE', cell: ({ type }) => type },
  { title: 'VALUE', cell: ({ type, value }) => (type === 'NS' ? `${value}.` : value) },
];
