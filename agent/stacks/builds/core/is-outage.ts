import type { MessageCode } from '../../../../protocol/messages/english.ts';
import type { Message } from '../../../../protocol/messages/template.ts';

/** A plan or a build keeps only the message of such a failure, not its error code. */
const OUTAGES: ReadonlySet<string> = new Set<MessageCode>([
  'apps.resolve-timed-out',
  'build-source.fetch-failed',
  'build-source.lfs-connection',
  'build-source.offline',
  'build-source.unknown-host',
  'images.not-replicated',
  'mesh.host-timed-out',
  'placement.engine-unreachable',
  'placement.host-dead',
  'placement.host-left',
  'placement.no-response',
  'placement.shutting-down',
  'registry.upstream-offline',
  'registry.upstream-unreachable',
  'volumes.host-down',
  'volumes.host-unavailable',
]);

/** Checks whether a reason says that a forge, a registry or a host did not respond. Ask when the failure happens, and store the answer. */
export const isOutage = ({ code, params }: Message): boolean =>
  OUTAGES.has(code) ||
  Object.values(params)
    .flat()
    .some((param) => typeof param === 'object' && isOutage(param));
