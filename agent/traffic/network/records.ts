import type { ContainerId } from '../../../protocol/ids.ts';
import { DatabaseLinkRecord } from '../../../protocol/schemas/data/database-link.ts';
import { NetworkExceptionsRecord } from '../../../protocol/schemas/traffic/egress.ts';
import { AppAddressRecord, LanLeaseRecord, NetworkRecord } from '../../../protocol/schemas/traffic/network.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** Named networks. The default network of a stack has no record. */
export const networkRecords = defineRecordKind({
  name: 'networks',
  schema: NetworkRecord,
  path: (name: string) => name,
  idOf: (network) => [network.name] as const,
  topics: ['apps'],
});

/** The virtual IP address allocated to each app, and to each of its roles. */
export const appAddressRecords = defineRecordKind({
  name: 'vips',
  schema: AppAddressRecord,
  isPerStack: true,
  path: (stack: string, app: string, role?: string | undefined) =>
    `${stack}/${app}${role === undefined ? '' : `/${role}`}`,
  idOf: ({ stack, app, role }): [string, string, (string | undefined)?] => [stack, app, role],
  topics: ['apps'],
});

/** The addresses that containers hold on macvlan networks. */
export const lanLeaseRecords = defineRecordKind({
  name: 'leases',
  schema: LanLeaseRecord,
  path: (network: string, containerId: ContainerId) => `${network}/${containerId}`,
  idOf: (lease) => [lease.network, lease.containerId] as const,
});

/** The network exceptions of apps. They are stored apart from the app, so that no deploy or rollback changes them. */
export const exceptionRecords = defineRecordKind({
  name: 'networkexceptions',
  schema: NetworkExceptionsRecord,
  isPerStack: true,
  path: (stack: string, app: string) => `${stack}/${app}`,
  idOf: ({ stack, app }) => [stack, app] as const,
  topics: ['apps'],
});

/** The links of databases, by the stack that uses them. The `links` module writes them, and `network` and `deploys` read them. */
export const linkRecords = defineRecordKind({
  name: 'dblinks',
  schema: DatabaseLinkRecord,
  isPerStack: true,
  path: ({ stack, env, app }: Pick<DatabaseLinkRecord, 'stack' | 'env' | 'app'>) =>
    app === undefined ? `${stack}/${env}` : `${stack}/${env}/${app}`,
  idOf: (link) => [link] as const,
  topics: ['apps'],
});

/** Returns `stack/app` from the key of an app, or of its version, address or exceptions. */
export const appOfKey = (key: string): string => key.split('/', 3).slice(1).join('/');
