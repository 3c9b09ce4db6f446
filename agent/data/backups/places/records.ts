import { backupTargets } from '../../../../protocol/schemas/data/backup-target.ts';
import { resourceRecords } from '../../../foundation/catalog/core/resource-records.ts';

export const targetRecords = resourceRecords(backupTargets);
