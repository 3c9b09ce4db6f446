import { errors } from '../../../protocol/errors.ts';
import { auditSettings, RETENTION_DAYS_MAX } from '../../../protocol/schemas/foundation/audit.ts';
import type { Search } from '../../../protocol/schemas/foundation/audit-calls.ts';
import type { AccessServices } from '../access/index.ts';
import { teamRecords } from '../access/records.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import type { Actor } from '../catalog/core/permission.ts';
import { ifReadable } from '../catalog/core/reading.ts';
import { readSetting } from '../catalog/core/resource-records.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { HostsServices } from '../hosts/index.ts';
import { membersOf, queryAllHosts } from '../hosts/query-all-hosts.ts';
import type { OpenFolder } from '../lib/folder.ts';
import { Limiter } from '../lib/limiter.ts';
import { counter } from '../lib/module.ts';
import { SharedLimit } from '../lib/shared-limit.ts';
import { serveResource } from '../resources/serve-resource.ts';
import type { AuditApi } from './api.ts';
import { filesCall, inspectCall, searchCall } from './audit-calls.ts';
import { AuditLog } from './audit-log.ts';
import type { ChainWriterDeps } from './chain-writer.ts';
import { newest } from './core/search.ts';
import { tenantOfAttempt } from './core/tenant-of-attempt.ts';
import { recordRequests } from './record-requests.ts';
import { auditRoutes } from './routes.ts';
import { SegmentReplicator } from './segment-replicator.ts';
import { SegmentStore } from './segment-store.ts';
import { Verifier } from './verifier.ts';

const SEARCHES_MAX = 2;
const WAITING_SEARCHES_MAX = 32;

export const auditModule = {
  resources: [serveResource(auditSettings)],
  routes: [recordRequests, auditRoutes],
};

export type AuditModuleDeps = CatalogServices &
  AccessServices &
  HostsServices &
  Omit<ChainWriterDeps, 'segments' | 'onWritten'> & { readonly openFolder: OpenFolder };

/** Creates this host's audit log, and the services that copy, search and verify the logs of all hosts. */
export function createAuditModule(base: AuditModuleDeps) {
  const { catalog, calls, hostChanges, view, log } = base;
  const segments = new SegmentStore(base.openFolder('audit'));
  const deps = {
    ...base,
    segments,
    retentionDays: () =>
      ifReadable(() => readSetting(catalogViewOf(catalog), auditSettings).retentionDays, RETENTION_DAYS_MAX),
  };
  const replicator = new SegmentReplicator(deps);
  const audit = new AuditLog({
    ...deps,
    tenantOf: (attempt) => tenantOfAttempt(catalogViewOf(catalog), attempt),
    onWritten: () => replicator.controller.wake(base.hostId),
  });
  hostChanges.liveness.on((hostId) => replicator.recheck(hostId));
  for (const change of [hostChanges.members, hostChanges.status]) change.on(() => replicator.controller.wakeAll());
  base.joinAttempts.on(({ tokenId, name, hostId, source, code }) => {
    const attempt = { action: 'joinHost', source, target: name, details: [`token=${tokenId}`, `id=${hostId}`], code };
    if (code === undefined) audit.record({ ...attempt, actor: tokenId, result: 'succeeded' });
    else audit.record({ ...attempt, result: errors[code].status === 403 ? 'denied' : 'failed' });
  });

  const searches = new Limiter(SEARCHES_MAX, WAITING_SEARCHES_MAX);
  calls.serve(searchCall, async (search, { signal }) => {
    await audit.flush();
    return searches.run(() => segments.search(search, signal), search.readableTeams?.[0]?.name);
  });
  calls.serve(filesCall, async () => {
    await audit.flush();
    await segments.load();
    replicator.recheck();
    return segments.segments.map(({ name, sizeBytes }) => ({ name, sizeBytes }));
  });
  calls.serve(inspectCall, ({ name }) => segments.inspect(name));
  const verifier = new Verifier(deps);

  const requests = new SharedLimit('audit-searches', WAITING_SEARCHES_MAX, { hasOuterLimit: true });
  const api: AuditApi = {
    audit: {
      record: (attempt) => audit.record(attempt),
      async search(search, actor) {
        using _slot = requests.take(base.access.tenantOf(actor));
        const allowed = { ...search, ...readableBy(actor, base) };
        const { responses, missing } = await queryAllHosts(membersOf(view), (hostId) =>
          calls.call(hostId, searchCall, allowed),
        );
        return {
          items: newest(
            responses.flatMap(({ response }) => response),
            search.limit,
          ),
          missing,
        };
      },
      verify: (host, signal) => verifier.verify(host, signal),
    },
  };

  return {
    services: { audit },
    api,
    metrics: [
      counter('shoal_audit_dropped_entries_total', 'Audit entries that could not be written', () => audit.dropped),
    ],
    init: () => segments.load().catch((error: unknown) => log.error({ error }, 'cannot read the audit log')),
    stop: () => audit.stop(),
  };
}

export type AuditServices = ReturnType<typeof createAuditModule>['services'];

function readableBy(actor: Actor, { access, catalog }: AuditModuleDeps): Pick<Search, 'readableTeams'> {
  if (access.may(actor, 'audit.read', { type: 'mesh' })) return {};
  const readableTeams = (actor.teams ?? [])
    .filter(({ team }) => access.may(actor, 'audit.read', { type: 'team', team }))
    .flatMap(({ team }) => catalog.get(teamRecords.key(team))?.value ?? []);
  return { readableTeams };
}
