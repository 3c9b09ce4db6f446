import type { Command } from 'commander';
import type { DiskPart, FileSystemUsage } from '../../../../protocol/schemas/storage/disk-usage.ts';
import type { Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { formatBytes, printableLine } from '../../view/format.ts';
import { type Column, tableLines } from '../../view/table.ts';

const LABELS: Readonly<Record<DiskPart['kind'], string>> = {
  images: 'images that Shoal pulled',
  'other-images': 'other images',
  'shared-layers': 'layers that images share',
  'build-cache': 'build cache',
  containers: 'containers and their logs',
  'other-containers': 'other containers',
  volumes: 'volumes',
  'unused-volumes': 'volumes without an app',
  standbys: 'standbys',
  'old-copies': 'old copies of volumes',
  'temporary-copies': 'temporary copies of volumes',
  backups: 'backups',
  'other-volumes': 'other Docker volumes',
  folder: 'data directory',
  other: 'other',
};

const COLUMNS: readonly Column<DiskPart>[] = [
  { title: 'USED BY', cell: ({ kind }) => LABELS[kind] },
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'SIZE', cell: ({ sizeBytes }) => formatBytes(sizeBytes), isNumber: true },
  { title: 'SHOAL FREES', cell: ({ automaticBytes: bytes }) => (bytes > 0 ? formatBytes(bytes) : '-'), isNumber: true },
  { title: 'COMMAND', cell: ({ command }) => command },
];

export function addHostDf(host: Command, handle: Handle): void {
  const description = 'Show what uses each disk, what Shoal will free by itself, and the commands that free the rest';
  handle(host.command('df').description(description).argument('[host]', 'Default: all hosts'), showDisks);
}

async function showDisks(session: Session, _flags: object, [host]: readonly string[]): Promise<void> {
  const api = await session.api();
  session.info('measuring, for up to 25 s');
  const usage = await api.call('getDiskUsage', { query: { host } });
  if (usage.hosts.length === 0) session.exitCode = 1;
  if (session.options.json === true) return session.json(usage);
  const bad = (text: string) => session.paint('bad', printableLine(text));
  const blocks = usage.hosts.flatMap(({ hostName, disks, unmeasured }) => [
    ...disks.map((disk) => [headingOf(hostName, disk), ...tableLines(COLUMNS, disk.parts, session.paint)]),
    unmeasured.map((what) => bad(`${hostName}: could not be measured in time, and counts as other: ${what}`)),
  ]);
  blocks.push(usage.missing.map(({ hostName, code }) => bad(`${hostName}: no response (${code})`)));
  session.lines(blocks.flatMap((lines) => (lines.length > 0 ? ['', ...lines] : [])).slice(1));
}

function headingOf(hostName: string, { path, usedBytes, totalBytes, freeBytes, isEstimate }: FileSystemUsage): string {
  const sizes = `${formatBytes(usedBytes)} of ${formatBytes(totalBytes)} used, ${formatBytes(freeBytes)} free`;
  return printableLine(`${hostName} ${path}: ${sizes}${isEstimate ? ' (the sizes below are estimates)' : ''}`);
}
