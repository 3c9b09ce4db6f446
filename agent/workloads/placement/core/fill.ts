import type { HostId } from '../../../../protocol/ids.ts';
import { formatMessage, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Spread } from '../../../../protocol/schemas/workloads/version.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { describeDisplaced, displacementCost } from './displacement-cost.ts';
import { gpuLoadOf } from './gpus.ts';
import { FAILURES_TO_COME_LAST } from './recent-failures.ts';
import type { Offer } from './types.ts';

export interface FillInput {
  /** At most one offer per host. */
  readonly offers: readonly Offer[];
  /** The number of replicas to place. */
  readonly replicas: number;
  /** The memory limit of one replica. */
  readonly memoryReservationBytes: number;
  /** The app's replicas in each zone according to gossip. This also counts replicas on hosts that made no offer. */
  readonly zoneReplicas: ReadonlyMap<string, number>;
  /** The labels to spread over instead of zones. */
  readonly spread?: readonly SpreadTarget[];
  /** How many of the app's `near` rules each zone meets. */
  readonly nearMatches?: ReadonlyMap<string, number> | undefined;
  readonly rng: () => number;
}

/** A label to spread over. `known` has the number of replicas for each of its values, according to gossip. */
export interface SpreadTarget extends Spread {
  readonly known: ReadonlyMap<string, number>;
}

export interface Filling {
  /** The host for each replica, in order. The list is shorter than requested if the offers have too few slots. */
  readonly hosts: readonly HostId[];
  /** For each host that had a free slot and got no replica, how it compares with the host that was chosen last. */
  readonly lost: ReadonlyMap<HostId, Message>;
}

/** An offer and the number of replicas assigned to it so far. */
interface Contender {
  readonly offer: Offer;
  readonly random: number;
  assigned: number;
}

interface Criterion {
  /** The lower value wins. */
  readonly value: (contender: Contender) => number;
  readonly describe: (contender: Contender) => Message;
}

/** Headroom ratios are rounded to this step. Otherwise real hosts would never tie, and later criteria would never apply. */
const HEADROOM_STEP = 0.05;

/**
 * Assigns each replica in turn to the best offer. The criteria, most important first:
 *
 * 1. The host does not fail this app repeatedly. Then, in a preemption, it displaces little.
 * 2. Its zone meets many `near` rules. Then, if the replica needs GPUs, a small share of its GPUs is in use.
 *    Then its zone (or other spread label value) has few replicas of the app for its weight.
 * 3. It has few replicas of the app.
 * 4. It has few containers that match a preferred anti-affinity, then many that match a preferred affinity.
 * 5. It has few recent failures of the app.
 * 6. It has a large share of free memory after placing.
 * 7. It already has the image.
 * 8. It has few containers. Remaining ties are broken at random, then by host id.
 *
 * Outside a preemption, the greedy choice is optimal, because slots are interchangeable and each pick raises only its own counts.
 */
export function fill(input: FillInput): Filling {
  const { offers, replicas, zoneReplicas, spread, rng } = input;
  const contenders = [...offers]
    .sort((a, b) => compareText(a.hostId, b.hostId))
    .map((offer): Contender => ({ offer, random: rng(), assigned: 0 }));
  const places = (spread ?? [{ label: 'zone', known: zoneReplicas }]).map((target, index) =>
    placesOf(contenders, target, spread === undefined ? undefined : index),
  );
  const hosts: HostId[] = [];
  const order = criteria(places, input, () => replicas - hosts.length);

  const lost = new Map<HostId, Message>();
  while (hosts.length < replicas) {
    const open = contenders.filter(({ offer, assigned }) => assigned < offer.slots);
    const [first, ...rest] = open;
    if (first === undefined) break;
    const best = rest.reduce((least, next) => (compare(next, least, order) < 0 ? next : least), first);
    if (hosts.length === replicas - 1) explainLosses(best, open, order, lost);
    best.assigned++;
    for (const { counts, of } of places) counts.set(of(best.offer), (counts.get(of(best.offer)) ?? 0) + 1);
    hosts.push(best.offer.hostId);
  }
  return { hosts, lost };
}

/** One label that replicas are spread over, with the number of replicas for each of its values. */
interface Places {
  readonly label: string;
  readonly of: (offer: Offer) => string;
  readonly counts: Map<string, number>;
  readonly weightOf: (value: string) => number;
}

/** @param index the label's position in the ask's `spread`, or undefined for zones */
function placesOf(
  contenders: readonly Contender[],
  { label, weights, known }: SpreadTarget,
  index: number | undefined,
): Places {
  const of = (offer: Offer) => (index === undefined ? offer.zone : (offer.spreadValues?.[index] ?? ''));
  const offered = new Map<string, number>();
  for (const { offer } of contenders) offered.set(of(offer), (offered.get(of(offer)) ?? 0) + offer.appReplicas);
  // Use the higher of the counts from gossip and from the offers, because either may be stale.
  const counts = new Map([...offered].map(([value, count]) => [value, Math.max(count, known.get(value) ?? 0)]));
  const weightOf = (value: string) => (weights === undefined ? 1 : (weights[value] ?? 0));
  return { label, of, counts, weightOf };
}

function criteria(
  places: readonly Places[],
  { memoryReservationBytes, nearMatches }: FillInput,
  unassigned: () => number,
): Criterion[] {
  const near = ({ offer }: Contender) => nearMatches?.get(offer.zone) ?? 0;
  const headroom = ({ offer, assigned }: Contender) =>
    (offer.memoryFreeBytes - memoryReservationBytes * (assigned + 1)) / Math.max(1, offer.memoryAllocatableBytes);
  const failures = ({ offer }: Contender) => offer.recentFailures;
  const describeFailures = (s: Contender) => msg('placement.score-failures', { count: failures(s) });
  const replicas = ({ offer, assigned }: Contender) => offer.appReplicas + assigned;
  const antiAffinity = ({ offer }: Contender) => offer.rivals ?? 0;
  const affinity = ({ offer }: Contender) => offer.companions ?? 0;
  const containers = ({ offer, assigned }: Contender) => offer.containers + assigned;
  return [
    { value: (s) => Number(failures(s) >= FAILURES_TO_COME_LAST), describe: describeFailures },
    {
      value: (s) => displacementCost(s.offer, s.assigned, unassigned()),
      describe: (s) => msg('priorities.score', { displaced: describeDisplaced(s.offer, s.assigned + 1) }),
    },
    {
      value: (s) => -near(s),
      describe: (s) => msg('placement.score-near', { place: labelValue('zone', s.offer.zone), count: near(s) }),
    },
    gpuCriterion,
    ...places.map(spreadCriterion),
    { value: replicas, describe: (s) => msg('placement.score-replicas', { count: replicas(s) }) },
    { value: antiAffinity, describe: (s) => msg('placement.score-anti-affinity', { count: antiAffinity(s) }) },
    { value: (s) => -affinity(s), describe: (s) => msg('placement.score-affinity', { count: affinity(s) }) },
    { value: failures, describe: describeFailures },
    {
      value: (s) => -Math.round(headroom(s) / HEADROOM_STEP),
      describe: (s) => msg('placement.score-memory', { percent: Math.round(headroom(s) * 100) }),
    },
    {
      value: (s) => Number(!s.offer.imagePresent),
      describe: (s) => msg(s.offer.imagePresent ? 'placement.score-image-present' : 'placement.score-image-absent'),
    },
    { value: containers, describe: (s) => msg('placement.score-containers', { count: containers(s) }) },
    { value: (s) => s.random, describe: () => msg('placement.score-tie') },
  ];
}

const gpuCriterion: Criterion = {
  value: ({ offer, assigned }) => (offer.gpuUse === undefined ? 0 : gpuLoadOf(offer.gpuUse, assigned)),
  describe({ offer, assigned }) {
    const { total = 0, used = 0, perReplica = 0 } = offer.gpuUse ?? {};
    return msg('placement.score-gpus', { used: used + assigned * perReplica, total });
  },
};

/** Prefers the label value with the fewest replicas for its weight. A value without a weight is used only if there is no other. */
function spreadCriterion({ label, of, counts, weightOf }: Places): Criterion {
  const count = ({ offer }: Contender) => counts.get(of(offer)) ?? 0;
  return {
    value: (s) => (count(s) + 1) / weightOf(of(s.offer)),
    describe: (s) => {
      const weight = weightOf(of(s.offer));
      const score = msg('placement.score-spread', { count: count(s), place: labelValue(label, of(s.offer)) });
      return weight === 1 ? score : msg('placement.score-weighted', { score, weight });
    },
  };
}

/** Names one value of a label for users: `zone west`, `rack (none)`. */
export function labelValue(label: string, text: string): Message {
  const value = text || msg('placement.no-value');
  return label === 'zone' ? msg('placement.zone', { zone: value }) : msg('placement.label-value', { label, value });
}

function compare(a: Contender, b: Contender, order: readonly Criterion[]): number {
  for (const { value } of order) {
    const left = value(a);
    const right = value(b);
    // Do not subtract: two label values without a weight both score Infinity.
    if (left !== right) return left < right ? -1 : 1;
  }
  return compareText(a.offer.hostId, b.offer.hostId);
}

function explainLosses(
  best: Contender,
  open: readonly Contender[],
  order: readonly Criterion[],
  lost: Map<HostId, Message>,
): void {
  for (const loser of open) {
    if (loser === best || loser.assigned > 0) continue;
    const decisive = order.find(({ value }) => value(loser) !== value(best));
    const here = decisive?.describe(loser) ?? msg('placement.score-tie');
    const there = decisive?.describe(best) ?? msg('placement.score-tie');
    const isSame = formatMessage(here) === formatMessage(there);
    const comparison = msg('placement.outscored', { here, winner: best.offer.hostName, there });
    lost.set(loser.offer.hostId, isSame ? here : comparison);
  }
}
