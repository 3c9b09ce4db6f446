import type { AuditEntry } from '../../../../protocol/schemas/foundation/audit.ts';

const columns = [
  'at',
  'hostName',
  'actor',
  'source',
  'action',
  'target',
  'result',
  'code',
  'teams',
  'details',
  'count',
  'hash',
] as const;

export const csvHeader = `${columns.join(',')}\n`;

/** Formats an entry as a line of CSV. A cell that a spreadsheet would run as a formula gets a leading apostrophe. */
export function csvLine(entry: AuditEntry): string {
  const cells = columns.map((column) => [entry[column]].flat().join(' '));
  return `${cells.map((cell) => `"${cell.replace(/^\s*[=+@-]/, "'$&").replaceAll('"', '""')}"`).join(',')}\n`;
}
