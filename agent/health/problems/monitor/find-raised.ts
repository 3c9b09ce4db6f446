import { isDown } from '../../../../protocol/foundation/host-status.ts';
import { isProblemKind } from '../../../../protocol/health/problem-kinds.ts';
import { fromDetail } from '../../../../protocol/messages/message.ts';
import type { HostAlert } from '../../../../protocol/schemas/health/alert.ts';
import { isAsleep } from '../../../../protocol/stacks/sleep.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { CheckedState, Finding } from '../../../foundation/hosts/extension-points.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import { isRebooting } from '../../../foundation/hosts/problems.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { evidenceAmong } from '../../../workloads/apps/problems.ts';

/** Finds what hosts have measured themselves, and published in their records. */
export function* findRaised(state: CheckedState): Generator<Finding> {
  const { view, records } = state;
  for (const { hostId, record } of view.hosts()) {
    if (record?.alerts === undefined) continue;
    // A full disk may be the reason why Docker is down, so only the agent's status counts.
    const status = view.effectiveStatusOf(hostId);
    const isLost = isDown(status.hostStatus) && !isRebooting(status) && !view.liveHostIds().includes(hostId);
    for (const alert of record.alerts.raised) {
      const { kind, subject: key, app } = alert;
      if (!isProblemKind(kind)) continue;
      // The steward publishes these for the whole mesh.
      const isOfHost = kind !== 'route.errors' && kind !== 'image.bucket';
      // The replicas of a lost host are replaced, but its disk is still full.
      if (isLost && (app || !isOfHost)) continue;
      const found = { kind, key, message: fromDetail(alert), ...(isOfHost && { hostId }), isIncluded: isLost };
      if (app === undefined) yield found;
      else if (isRunning(app, records, view)) {
        const hasCrashed = kind === 'app.crash-loop' || kind === 'app.out-of-memory';
        const evidence = hasCrashed && evidenceAmong(view.containersOf(app.stack, app.name), state);
        const names = { stack: app.stack, app: app.name };
        // The container that crashed may have been removed already.
        const output = evidence ? (evidence.output ?? names) : undefined;
        yield { ...found, ...names, ...evidence, output, version: app.version };
      }
    }
  }
}

/** Checks that the version that had an alert should still run. */
function isRunning(
  { stack, name, uid, version }: NonNullable<HostAlert['app']>,
  records: CatalogView,
  view: MeshView,
): boolean {
  const app = readApp(records, stack, name);
  if (app?.uid !== uid || app.state === 'deleting' || isAsleep(app)) return false;
  const containers = view.containersOf(stack, name);
  if (containers.length > 0 && containers.every(({ wanted }) => wanted === 'stopped')) return false;
  return app.deployments.some(
    (each) => each.replicas > 0 && [undefined, each.version, each.rollout?.from.version].includes(version),
  );
}
