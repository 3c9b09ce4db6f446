import { backupRecords } from '../../../../agent/storage/archives/records.ts';
import type { BackupScheduleChange } from '../../../../protocol/schemas/data/backups/schedule.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';

export const HOUR_MS = 3_600_000;

/** Changes and inspects the schedule of the stack `shop`, through the first running host. */
export function scheduleOn(mesh: MemoryMesh) {
  const via = () => mesh.running[0] ?? mesh.host(1);
  return {
    set: (change: BackupScheduleChange) =>
      mesh.run(via().number, { kind: 'backup.schedule', stack: 'shop', ...change }),
    get: (stack = 'shop') => via().platform.backupSchedules.of(stack),
    /** Oldest first. */
    backups: (stack = 'shop') =>
      via()
        .services.catalog.list(backupRecords.prefix(stack))
        .map(({ value }) => value),
    problems: () =>
      via()
        .platform.problems.find()
        .filter(({ kind }) => /^(backup|drill)\./.test(kind)),
    /** Lets time pass while the only agent is stopped, which is much cheaper to simulate. */
    async sleep(ms: number): Promise<void> {
      await mesh.stopAgent(1);
      mesh.host(1).skewMs += ms;
      await mesh.restart(1);
      await mesh.advance(30_000);
    },
  };
}
