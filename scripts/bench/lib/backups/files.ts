import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Backup } from '../../../../protocol/schemas/data/backups/backup.ts';
import { deployed, itemsOf } from '../../../../test/framework/deploys.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { isQuick, recordFigure, round } from '../results.ts';
import { compared, measure, measureBackup, plainRepository } from './measure.ts';

const FILES = isQuick ? 4_000 : 200_000;
const FILE_BYTES = 25_000;
const FILES_PER_FOLDER = 500;

/** Writes random data to each `step`th file. */
function writeFiles(root: string, step: number): void {
  for (let file = 0; file < FILES; file += step) {
    const folder = join(root, String(Math.floor(file / FILES_PER_FOLDER)));
    if (file % FILES_PER_FOLDER === 0) mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, String(file)), randomBytes(FILE_BYTES));
  }
}

/** Backs up the small files of a running app, changes 1 % of them, backs them up again, and restores them. Plain restic does the same. */
export async function measureFiles(host: RealHost) {
  await host.exec('shoal', 'volume', 'create', 'files/data', '--host', host.name);
  await host.exec('shoal', 'backup', 'schedule', 'files', '--off');
  await deployed(host, 'files/app', { spec: { volumes: [{ name: 'data', target: '/data' }] } });
  const { dockerName } = JSON.parse(await host.exec('shoal', 'volume', 'show', 'files/data', '--json'));
  const { Mountpoint: path } = await host.docker.getVolume(dockerName).inspect();
  await using plain = await plainRepository(host);
  async function backUp(step: number) {
    writeFiles(path, step);
    const plainBackup = await measure(host, 'sh', '-c', `${plain.restic} backup ${path}`);
    return compared(await measureBackup(host, 'files'), plainBackup);
  }
  const first = await backUp(1);
  const second = await backUp(100);
  const plainRestore = await measure(
    host,
    'sh',
    '-c',
    `${plain.restic} restore latest --target ${plain.out} && sync -f ${plain.out}`,
  );
  await host.exec('rm', '-r', plain.out);
  const restore = await measure(host, 'shoal', 'restore', 'files', '--no-undo', '--yes', '--confirm', 'files');
  for (const { id } of await itemsOf<Backup>(host, '/v1/backups?stack=files'))
    await host.exec('shoal', 'backup', 'rm', id, '--yes');
  recordFigure('filesFirst', [first.ms], [first.plainMs]);
  recordFigure('filesSecond', [second.ms], [second.plainMs]);
  recordFigure('filesPause', [first.pauseMs, second.pauseMs]);
  recordFigure('filesRestore', [restore.ms], [plainRestore.ms]);
  recordFigure('filesMemory', [Math.max(first.peakMib, second.peakMib, restore.peakMib)]);
  return {
    'first backup': first,
    'second backup': { ...second, percentOfFirst: round((100 * second.addedMb) / first.addedMb, 2) },
    restore: compared(restore, plainRestore),
  };
}
