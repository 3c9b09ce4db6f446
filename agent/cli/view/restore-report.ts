import { setTimeout as delay } from 'node:timers/promises';
import type { RestoreReport, UnfinishedItem } from '../../../protocol/schemas/data/backups/mesh-restore.ts';
import type { DnsRecord } from '../../../protocol/schemas/traffic/dns-zone.ts';
import type { Api } from '../client/api.ts';
import type { Session } from '../session.ts';
import { formatBytes, printable } from './format.ts';
import { PAUSED_WORK, RESUME_HINT } from './restore-pause.ts';
import type { Column } from './table.ts';
import { fieldLines, tableLines } from './table.ts';

/** Shows DNS records as in a zone file. */
const recordColumns: readonly Column<DnsRecord>[] = [
  { title: 'NAME', cell: ({ name }) => `${name}.` },
  { title: 'TYPE', cell: ({ type }) => type },
  { title: 'VALUE', cell: ({ type, value }) => (type === 'NS' ? `${value}.` : value) },
];

const POLL_MS = 2_000;
/** A volume and its app are both idle for a moment after the data has arrived. */
const IDLE_POLLS = 2;

const isWorking = ({ state }: UnfinishedItem): boolean => state === 'working';
const progressOf = ({ bytes = 0, totalBytes }: UnfinishedItem): string =>
  totalBytes ? ` (${formatBytes(bytes)} of ${formatBytes(totalBytes)})` : '';

/** Prints the progress until all that is left needs another host or a user, and returns the last report. */
export async function followRestore(session: Session, api: Api): Promise<RestoreReport | undefined> {
  let shown = '';
  let idlePolls = 0;
  for (;;) {
    const { report } = await api.call('getRestore', { query: { report: true } });
    if (report === undefined) return undefined;
    const { volumeCount, volumesLeft } = report;
    const working = report.unfinished.filter(isWorking);
    idlePolls = working.length === 0 ? idlePolls + 1 : 0;
    if (idlePolls >= IDLE_POLLS) return report;
    const names = working.slice(0, 3).map((item) => `${item.name}${progressOf(item)}`);
    const line = `${volumeCount - volumesLeft} of ${volumeCount} volumes restored; waiting for ${names.join(', ')}${working.length > 3 ? ' and more' : ''}`;
    if (working.length > 0 && line !== shown) session.info(printable(line));
    shown = line;
    await delay(POLL_MS, undefined, { signal: session.signal });
  }
}

export function printRestoreReport(session: Session, report: RestoreReport): void {
  const { backupId, backedUpAt, volumeCount, volumesLeft, unfinished, notes, dns, delegation, isPaused } = report;
  const fields = [
    ['backup', `${backupId} of ${backedUpAt}`],
    ['volumes', `${volumeCount - volumesLeft} of ${volumeCount} restored`],
    ['paused', isPaused ? PAUSED_WORK : 'no'],
  ] as const;
  const section = (title: string, lines: readonly string[]) => lines.length > 0 && session.lines(['', title, ...lines]);
  const linesOf = (items: readonly UnfinishedItem[]) =>
    items.flatMap((item) =>
      `  ${item.kind} ${item.name}${progressOf(item)}: ${item.detail.replaceAll('\n', '\n    ')}`.split('\n'),
    );
  session.lines(fieldLines(fields, session.paint));
  section('In progress:', linesOf(unfinished.filter(isWorking)));
  section(
    'Not running. Each starts by itself once its reason is gone:',
    linesOf(unfinished.filter((item) => !isWorking(item))),
  );
  section(
    'Notes:',
    notes.map(({ detail }) => `  ${detail}`),
  );
  const columns = [
    { title: 'NAME', cell: ({ name }: RestoreReport['dns'][number]) => name },
    { title: 'NEW ADDRESS', cell: ({ addresses }: RestoreReport['dns'][number]) => addresses.join(' ') },
  ];
  if (delegation.length > 0)
    section(
      'At your DNS provider, replace the records of all old name servers with these:',
      tableLines(recordColumns, delegation, session.paint),
    );
  const except = delegation.length > 0 ? ', unless they are CNAMEs to such a DNS zone' : '';
  if (dns.length > 0)
    section(
      `DNS records to change${except} (behind NAT, use the public address):`,
      tableLines(columns, dns, session.paint),
    );
  if (isPaused) session.suggest(RESUME_HINT);
}
