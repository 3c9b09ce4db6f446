import { logForwards } from '../../../protocol/schemas/inspection/log-forward.ts';
import { resourceRecords } from '../../foundation/catalog/core/resource-records.ts';

/** Destinations that container logs are forwarded to. */
export const logForwardRecords = resourceRecords(logForwards);
