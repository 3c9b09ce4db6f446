import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { HostDisks } from '../../../protocol/schemas/storage/disk-usage.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { queryAllHosts } from '../../foundation/hosts/query-all-hosts.ts';
import { defineCall, NoFields } from '../../foundation/mesh/define-call.ts';
import type { Images } from '../../images/registry/images.ts';
import type { AppsModuleDeps } from '../../workloads/apps/index.ts';
import { labelKeys } from '../../workloads/runtime/labels.ts';
import { copyRecords } from '../volumes/records.ts';
import type { DisksApi } from './api.ts';
import { addUp } from './core/add-up.ts';
import { diskItemsOf } from './core/disk-items.ts';
import type { DiskScanner } from './disk-scanner.ts';
import { diskRoutes } from './routes.ts';

const SCAN_MS = 20_000;

const usageCall = defineCall('disks.usage', {
  request: NoFields,
  response: HostDisks,
  timeoutMs: SCAN_MS + 5_000,
  toWorkers: true,
  isEndedByHostLoss: true,
});

export const disksModule = { routes: [diskRoutes] };

export interface DisksAdapters {
  readonly diskScanner: DiskScanner;
}

type DisksModuleDeps = DisksAdapters & AppsModuleDeps & { readonly images: Images };

/** Creates the service that reports what uses the disks of each host. It does nothing until it is asked. */
export function createDisksModule(deps: DisksModuleDeps): { api: DisksApi } {
  const { calls, view } = deps;
  /** Requests that overlap share one walk. */
  let measuring: Promise<HostDisks> | undefined;
  calls.serve(usageCall, () => {
    measuring ??= measure(deps).finally(() => {
      measuring = undefined;
    });
    return measuring;
  });
  const diskUsage: DisksApi['diskUsage'] = async (host, signal) => {
    const hosts = view.hosts().filter(({ hostId, name }) => host === undefined || host === hostId || host === name);
    if (host !== undefined && hosts.length === 0) throw new ShoalError('not-found', msg('hosts.not-found', { host }));
    const { responses, missing } = await queryAllHosts({ hosts: () => hosts }, async (hostId, hostName) => ({
      ...(await calls.call(hostId, usageCall, {}, { signal })),
      hostId,
      hostName,
    }));
    const byName = (a: { hostName: string }, b: { hostName: string }) =>
      a.hostName.localeCompare(b.hostName, 'en', { numeric: true });
    return { hosts: responses.map(({ response }) => response).sort(byName), missing: missing.toSorted(byName) };
  };
  return { api: { diskUsage } };
}

async function measure(deps: DisksModuleDeps): Promise<HostDisks> {
  const { diskScanner, images, engineCleaner, catalog, view, hostId } = deps;
  const [scan, blobGarbageBytes] = await Promise.all([diskScanner.scan(SCAN_MS), images.collector.garbageBytes()]);
  const records = catalogViewOf(catalog);
  const { hasOwnBuildCache, ...imageFacts } = engineCleaner.facts(scan.engine?.containers ?? []);
  const items = diskItemsOf(scan, {
    hostName: view.nameOf(hostId),
    canCollect: view.abilitiesOf(hostId).canShareBlobs,
    records,
    // A machine that has joined again may still have the copies of its earlier identity.
    copies: records
      .list(copyRecords.prefix())
      .flatMap(({ value }) => (value.hostId === hostId || !view.isHost(value.hostId) ? value : []))
      .sort((a, b) => Number(a.hostId === hostId) - Number(b.hostId === hostId)),
    containerLabel: labelKeys.mesh,
    images: imageFacts,
    hasOwnBuildCache,
    blobGarbageBytes,
    backupBytes: view.recordOf(hostId)?.blobs?.backupBytes ?? 0,
  });
  return { disks: scan.fileSystems.map((each) => addUp(each, items)), unmeasured: [...scan.unmeasured] };
}
