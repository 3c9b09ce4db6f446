import type { DeploymentPlan, PlannedAuction, PlannedRollout } from '../../../protocol/schemas/workloads/plan.ts';
import { offerLines, refusalLines } from './decision.ts';
import { count, printableLine } from './format.ts';
import type { Paint } from './paint.ts';

/** Formats a dry run: placements, removals, the rollout order and refusals. */
export function planLines(app: string, plan: DeploymentPlan, paint: Paint): string[] {
  const { version, isNewVersion, replicas, cluster, joins, supersedes, removals, rollout, auctions } = plan;
  const newMark = isNewVersion ? ' (new)' : '';
  return [
    paint('strong', `plan for ${app} v${version}${newMark}, ${count(replicas, 'replica')} in ${cluster} (dry run)`),
    ...(joins === undefined ? [] : [`joins the identical running operation ${joins}`]),
    ...(supersedes === undefined ? [] : [`supersedes the running operation ${supersedes}`]),
    ...(rollout === undefined ? [] : rolloutLines(rollout, version)),
    ...removals.map(({ replica, hostName, why }) => `  replica ${replica} would be removed from ${hostName}: ${why}`),
    ...auctions.flatMap((auction) => [
      '',
      ...auctionLines(auction, rollout !== undefined && plan.isGlobal !== true, paint),
    ]),
    ...(auctions.length + removals.length > 0 || rollout !== undefined ? [] : ['nothing to place or remove']),
  ];
}

/** Returns the one-line result of a dry run. */
export const planSummary = ({ fits, rollout, auctions }: DeploymentPlan): string => {
  const what = rollout === undefined ? 'deployment' : 'rollout';
  if (fits && auctions.some(({ awaitsMachines }) => awaitsMachines)) return `the ${what} would wait for new machines`;
  return `the ${what} ${fits ? 'fits' : 'does not fit'} on the current hosts`;
};

function rolloutLines({ from, batches, why }: PlannedRollout, version: number): string[] {
  const order = batches.map((batch) => batch.join(',')).join(' | ');
  return [
    `rolls out v${from.version} -> v${version}, replicas in this order: ${order}`,
    ...why.map((reason) => `  ${printableLine(reason)}`),
  ];
}

function auctionLines(
  { version, wanted, placed, offers, refusals, notes = [] }: PlannedAuction,
  isBatch: boolean,
  paint: Paint,
): string[] {
  const byHost = Map.groupBy(placed, ({ hostName }) => hostName);
  const places = [...byHost]
    .sort(([a], [b]) => a.localeCompare(b))
    .map(
      ([host, all]) => `  ${host}: ${count(all.length, 'replica')} (${all.map(({ replica }) => replica).join(', ')})`,
    );
  const heading = `v${version}: ${placed.length} of ${count(wanted.length, 'replica')} would be placed`;
  const freeSlots = offers.reduce((sum, { slots }) => sum + slots, 0);
  const isAllOrNothing = placed.length === 0 && freeSlots > 0;
  return [
    paint(placed.length === wanted.length ? 'strong' : 'bad', isBatch ? `${heading} in the first batch` : heading),
    ...(isAllOrNothing ? [`  there is capacity for only ${freeSlots}, and a deploy places all replicas or none`] : []),
    ...places,
    ...(places.length > 0 ? ['  these hosts are an estimate; the deploy asks them again'] : []),
    ...notes.map(({ detail }) => `  ${printableLine(detail)}`),
    ...(offers.length === 0 ? [] : ['', ...offerLines(offers, paint)]),
    ...(refusals.length === 0 ? [] : ['', 'Refusals', ...refusalLines(refusals, paint)]),
  ];
}
