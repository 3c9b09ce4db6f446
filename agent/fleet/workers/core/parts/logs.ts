import { appsRunBy } from '../../../../foundation/hosts/core/worker-rules.ts';
import { logForwardRecords } from '../../../../inspection/logs/records.ts';
import type { ViewPart } from '../view-part.ts';

/** Tells a worker which logs to send to its uplinks. It never learns where those go. */
export const logsPart: ViewPart = {
  records: ({ catalog, hostId }) =>
    catalog
      .list(logForwardRecords.prefix())
      .filter(({ value }) => appsRunBy(catalog, hostId, value.scope).length > 0)
      .map(({ key, value: { name, scope, updatedAt } }) => ({
        key,
        value: { name, scope, updatedAt, updatedBy: '', url: 'https://uplink.invalid', verify: true },
      })),
};
