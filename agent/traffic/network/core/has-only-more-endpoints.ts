import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import type { AppNetworkState } from './network-state.ts';

/** Leaves out what depends on which replicas are ready. */
const withoutReadiness = ({ app, containers }: AppNetworkState) => ({
  app: { ...app, endpoints: [] },
  containers: containers.map((container) => ({ ...container, isReady: true })),
});

/**
 * Checks that further replicas of an app have become ready while others are still starting, and that nothing else has changed.
 * Nobody waits for such a change: clients are served already, and the deploy goes on.
 */
export function hasOnlyMoreEndpoints(before: AppNetworkState, after: AppNetworkState): boolean {
  const old = before.app?.endpoints ?? [];
  const current = new Set(after.app?.endpoints.map(({ containerId }) => containerId));
  const hasGrown =
    old.length > 0 && current.size > old.length && old.every(({ containerId }) => current.has(containerId));
  const areOthersStarting = after.containers.some(({ isReady, phase }) => !isReady && phase === undefined);
  return (
    hasGrown && areOthersStarting && canonicalJson(withoutReadiness(before)) === canonicalJson(withoutReadiness(after))
  );
}
