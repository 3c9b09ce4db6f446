import { targetRecords } from './records.ts';
import type { Restic } from './restic.ts';

export interface OffsiteAdapters {
  readonly restic: Restic;
}

export const offsiteModule = { records: [targetRecords] };
