import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../../protocol/schemas/workloads/version.ts';
import { isReachable } from '../../../../foundation/hosts/core/placed-container.ts';
import { writableFilesOf } from '../../../runtime/core/changed-files.ts';
import type { Reported } from '../deploy/lifecycle.ts';
import type { VersionVolumes } from '../deploy/version-volumes.ts';
import type { ResolvedPolicy } from './policy.ts';

interface Observed<C> {
  readonly deployment: Deployment;
  readonly version: Version | undefined;
  readonly policy: ResolvedPolicy;
  readonly containers: readonly C[];
}

/**
 * Returns why an app's data makes its old containers stop first, if it does. The replacement of a container that writes to its
 * files needs its last writes, unless the user allows no downtime.
 */
export function dataStopReason<C extends Reported>(
  { deployment, containers, policy, version }: Observed<C>,
  volumes: VersionVolumes,
  mustLeave?: (container: C) => boolean,
): Message | undefined {
  if (volumes.isExclusive) return msg('apps.stop-first-volumes');
  const handsOverFiles = (c: C) =>
    isReachable(c) &&
    (c.version !== deployment.version || c.phase === 'removing' || mustLeave?.(c)) &&
    (c.changedFiles !== undefined || writableFilesOf(version?.spec ?? {}).some(({ file }) => file.writable?.stopFirst));
  return policy.maxUnavailable !== 0 && containers.some(handsOverFiles) ? msg('apps.stop-first-files') : undefined;
}
