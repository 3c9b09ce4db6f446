import type { MessageCode } from '../../../../protocol/messages/english.ts';
import { access } from './access.ts';
import { accessLogs } from './access-logs.ts';
import { apps } from './apps.ts';
import { audit } from './audit.ts';
import { autoscaling } from './autoscaling.ts';
import { backups } from './backups.ts';
import { bootstrap } from './bootstrap.ts';
import { buildSource } from './build-source.ts';
import { builder } from './builder.ts';
import { builds } from './builds.ts';
import { calls } from './calls.ts';
import { catalog } from './catalog.ts';
import { certificates } from './certificates.ts';
import { common } from './common.ts';
import { cron } from './cron.ts';
import { daemon } from './daemon.ts';
import { dataplane } from './dataplane.ts';
import { docker } from './docker.ts';
import { egress } from './egress.ts';
import { events } from './events.ts';
import { files } from './files.ts';
import { grants } from './grants.ts';
import { health } from './health.ts';
import { hostPools } from './host-pools.ts';
import { hosts } from './hosts.ts';
import { http } from './http.ts';
import { imageAccess } from './image-access.ts';
import { images } from './images.ts';
import { ingress } from './ingress.ts';
import { integrity } from './integrity.ts';
import { jobs } from './jobs.ts';
import { lib } from './lib.ts';
import { loader } from './loader.ts';
import { logs } from './logs.ts';
import { mapping } from './mapping.ts';
import { mesh } from './mesh.ts';
import { metrics } from './metrics.ts';
import { network } from './network.ts';
import { notifications } from './notifications.ts';
import { operations } from './operations.ts';
import { placement } from './placement.ts';
import { policies } from './policies.ts';
import { policySettings } from './policy-settings.ts';
import { proxy } from './proxy.ts';
import { quotas } from './quotas.ts';
import { recovery } from './recovery.ts';
import { registry } from './registry.ts';
import { releases } from './releases.ts';
import { runtime } from './runtime.ts';
import { secrets } from './secrets.ts';
import { shares } from './shares.ts';
import { snapshots } from './snapshots.ts';
import { ssh } from './ssh.ts';
import { stacks } from './stacks.ts';
import { teams } from './teams.ts';
import { terminal } from './terminal.ts';
import { triggers } from './triggers.ts';
import { trust } from './trust.ts';
import { users } from './users.ts';
import { volumeFiles } from './volume-files.ts';
import { volumes } from './volumes.ts';

/** The Chinese template of every message that the API sends, by code. */
export const apiMessages: Readonly<Record<MessageCode, string>> = {
  ...common,
  ...lib,
  ...docker,
  ...mesh,
  ...calls,
  ...catalog,
  ...http,
  ...access,
  ...users,
  ...events,
  ...files,
  ...health,
  ...hostPools,
  ...hosts,
  ...bootstrap,
  ...builder,
  ...recovery,
  ...operations,
  ...cron,
  ...loader,
  ...placement,
  ...runtime,
  ...apps,
  ...audit,
  ...secrets,
  ...shares,
  ...stacks,
  ...volumeFiles,
  ...buildSource,
  ...snapshots,
  ...volumes,
  ...images,
  ...registry,
  ...releases,
  ...imageAccess,
  ...network,
  ...egress,
  ...dataplane,
  ...certificates,
  ...ingress,
  ...policies,
  ...policySettings,
  ...proxy,
  ...logs,
  ...accessLogs,
  ...integrity,
  ...jobs,
  ...builds,
  ...teams,
  ...grants,
  ...terminal,
  ...ssh,
  ...triggers,
  ...trust,
  ...backups,
  ...metrics,
  ...autoscaling,
  ...quotas,
  ...notifications,
  ...mapping,
  ...daemon,
};
