import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { trafficShares } from '../../../../protocol/traffic/traffic-shares.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import type { CanaryMatch, NetworkApp, NetworkContainer } from './network-state.ts';

/** The largest weight. A ratio that needs larger numbers is rounded. */
const WEIGHT_MAX = 1_000;

interface Share {
  readonly container: NetworkContainer;
  /** A replica outside a rollout has a share of 1. */
  readonly share: number;
  readonly isCanary: boolean;
}

/**
 * Divides an app's traffic among its ready containers, according to the rollouts of its deployments. A container that must get
 * no request at all is left out. If the rollouts would leave no container with a weight, all of them get an equal share.
 */
export function splitTraffic(
  deployments: readonly Deployment[],
  ready: readonly NetworkContainer[],
): Pick<NetworkApp, 'endpoints' | 'canaryMatch'> {
  // An app has one match, so the first cluster that has one decides.
  const canaryMatch = deployments.map(matchOf).find((match) => match !== undefined);
  const shares = [...Map.groupBy(ready, ({ cluster }) => cluster)].flatMap(([cluster, containers]) =>
    sharesOf(
      deployments.find((deployment) => deployment.cluster === cluster),
      containers,
      canaryMatch,
    ),
  );
  const isServed = shares.some(({ share }) => share > 0);
  const scale = isServed ? scaleOf(shares.map(({ share }) => share)) : 1;
  const used = shares.filter(({ share, isCanary }) => !isServed || share > 0 || isCanary);
  const endpoints = used.map(({ container: { id, hostId, address, replica, version }, share, isCanary }) => {
    const weight = isServed && share === 0 ? 0 : Math.max(1, Math.round(share * scale));
    return { containerId: id, hostId, address, replica, version, weight, isCanary };
  });
  return canaryMatch !== undefined && endpoints.some(({ isCanary }) => isCanary)
    ? { endpoints, canaryMatch }
    : { endpoints };
}

/**
 * Decides whether a request that one version cannot answer may go to another. It may not if any cluster has a canary or a blue-green
 * rollout, because those decide who sees which version.
 *
 * @param before the app as it was last computed
 */
export function mixedVersionsOf(
  deployments: readonly Deployment[],
  endpoints: NetworkApp['endpoints'],
  containers: readonly NetworkContainer[],
  before?: Pick<NetworkApp, 'endpoints' | 'mixedVersions'>,
): NetworkApp['mixedVersions'] {
  const rollouts = deployments.flatMap(({ rollout }) => rollout ?? []);
  const isRolling = rollouts.every(({ strategy, holdAt }) => strategy === 'rolling' && holdAt === undefined);
  if (rollouts.length === 0 || !isRolling || endpoints.length === 0) return undefined;
  const abandoned = rollouts.flatMap((rollout) => rollout.abandoned ?? []);
  const stopping = new Set(containers.flatMap(({ id, phase }) => (phase === 'stopping' ? id : [])));
  const leaving = [...(before?.mixedVersions?.leaving ?? []), ...(before?.endpoints ?? [])].filter(
    ({ containerId, version }) => stopping.has(containerId) && !abandoned.includes(version),
  );
  return new Set([...endpoints, ...leaving].map(({ version }) => version)).size > 1 ? { leaving } : undefined;
}

function matchOf({ rollout }: Deployment): CanaryMatch | undefined {
  const { header, cookie } = rollout?.traffic ?? {};
  return (header ?? cookie) && { ...(header && { header }), ...(cookie && { cookie }) };
}

/** Divides the traffic of one deployment, and marks its canaries. */
function sharesOf(
  deployment: Deployment | undefined,
  containers: readonly NetworkContainer[],
  appMatch: CanaryMatch | undefined,
): readonly Share[] {
  if (deployment?.rollout === undefined)
    return containers.map((container) => ({ container, share: 1, isCanary: false }));
  const { rollout } = deployment;
  const shareOf = trafficShares(deployment, containers);
  // The header of another cluster's rollout must not select this one's canaries.
  const isSelectable = canonicalJson(matchOf(deployment) ?? {}) === canonicalJson(appMatch ?? {});
  return containers.map((container) => {
    const isCanary = container.version === deployment.version && rollout.holdAt !== undefined && isSelectable;
    return { container, share: shareOf(container), isCanary };
  });
}

/** Returns the smallest factor that turns all shares into whole numbers, or else the one that makes the largest `WEIGHT_MAX`. */
function scaleOf(shares: readonly number[]): number {
  const distinct = [...new Set(shares)].filter((share) => share > 0);
  const least = Math.min(...distinct);
  const largestScale = WEIGHT_MAX / Math.max(...distinct);
  for (let weight = 1; weight / least <= largestScale; weight++) {
    const scale = weight / least;
    if (distinct.every((share) => Math.abs(share * scale - Math.round(share * scale)) < 1e-9)) return scale;
  }
  return largestScale;
}
