import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { shareOf } from '../../../foundation/lib/core/share.ts';
import { ENTRY_BASE_BYTES } from './entry-bytes.ts';
import { type Ledger, RESERVATIONS_MAX } from './ledger.ts';
import type { PortRange } from './ports.ts';
import type { Limit } from './slot-limits.ts';
import type { Ask, Claim } from './types.ts';

/** Hosts count all builds as replicas of one app, which spreads and limits them. */
export const BUILDS_APP_UID = 'builds';
/** The part of a limit by which a rollout may exceed its team's largest share. */
const SURGE = 0.1;
/** The rest of the host record is for ended containers, which have no claim, and for the host's own data. */
const CLAIMED_RECORD_BYTES = (limits.hostRecordBytes * 2) / 3;

/** What a host needs in order to divide its limits between teams. */
export interface ShareFacts {
  readonly teamCount: number;
  readonly teamOf: (stack: string) => string | undefined;
  /** The number of container addresses in the host's subnet. */
  readonly addressCount: number | undefined;
  /** The claims from before the limits were divided, or before the agent started. */
  readonly inherited: readonly Claim[];
  /** Whether a container of the asking app was removed recently. */
  readonly hasFreed: boolean;
}

type Use = Pick<Claim, 'app' | 'appUid' | 'ports' | 'entryBytes'>;

interface HostLimit {
  readonly name: 'containers' | 'ports' | 'builds' | 'record-bytes';
  readonly capacity: number;
  readonly sizeOf: (use: Pick<Use, 'appUid' | 'entryBytes'> & { readonly ports: readonly unknown[] }) => number;
}

const limitsOf = (
  { requirement }: Ask,
  { addressCount = Infinity }: ShareFacts,
  { first, last }: PortRange,
): HostLimit[] => [
  { name: 'containers', capacity: Math.min(limits.containersPerHost, addressCount), sizeOf: () => 1 },
  {
    name: 'ports',
    capacity: Math.min(limits.portsPerHost, requirement.ports.some(({ host }) => !host) ? last - first + 1 : Infinity),
    sizeOf: ({ ports }) => ports.length,
  },
  {
    name: 'record-bytes',
    capacity: CLAIMED_RECORD_BYTES,
    sizeOf: ({ appUid, entryBytes = ENTRY_BASE_BYTES }) => (appUid === BUILDS_APP_UID ? 0 : entryBytes),
  },
  { name: 'builds', capacity: requirement.maxPerHost ?? 0, sizeOf: ({ appUid }) => Number(appUid === BUILDS_APP_UID) },
];

/** Returns how many replicas fit in the team's share of each limit. A stack without a team belongs to the mesh admins. */
export function shareLimits(ledger: Ledger, request: Ask, facts: ShareFacts, portRange: PortRange): Limit[] {
  const { requirement, leaving = [], stopped = [] } = request;
  const { teamOf, teamCount } = facts;
  const team = teamOf(requirement.stack);
  if (team === undefined) return [];
  const isOwn = ({ app }: Pick<Use, 'app'>) => teamOf(app.split('/')[0] ?? '') === team;
  const shareIn = (capacity: number, usedByOthers: number) =>
    shareOf({ capacity, usedByOthers, holder: 'team', teamCount });
  const isReplacement = facts.hasFreed || stopped.length > 0 || leaving.some((id) => ledger.claims.has(id));

  const measure = ({ name, capacity, sizeOf }: HostLimit, uses: readonly Use[]) => {
    const sum = (some: readonly Use[]) => some.reduce((total, use) => total + sizeOf(use), 0);
    const used = sum(uses.filter(isOwn));
    const others = sum(uses) - used;
    let share = shareIn(capacity, others);
    // A share shrinks as other teams grow. The team must still be able to replace what it already runs.
    if (isReplacement && name !== 'builds')
      share = Math.max(
        Math.min(shareIn(capacity, 0) + Math.ceil(capacity * SURGE), 2 * share),
        withSurge(sum(facts.inherited.filter(isOwn))),
      );
    return { used, others, share, capacity, slots: Math.max(0, Math.floor((share - used) / sizeOf(requirement))) };
  };

  const claims = [...ledger.claims.values()];
  const reservations = [...ledger.reservations.values()];
  const held = reservations.flatMap(({ slots, ...use }) => slots.map((ports) => ({ ...use, ports })));
  const counted = limitsOf(request, facts, portRange)
    .filter(({ sizeOf }) => sizeOf(requirement) > 0)
    .map((limit) => ({
      name: limit.name,
      ...measure(limit, [...claims, ...held]),
      slotsUnheld: measure(limit, claims).slots,
    }));
  const used = reservations.filter(isOwn).length;
  const others = reservations.length - used;
  const share = shareIn(RESERVATIONS_MAX, others);
  const all = Number.MAX_SAFE_INTEGER;
  const open = {
    name: 'reservations',
    used,
    others,
    share,
    capacity: RESERVATIONS_MAX,
    slots: used < share ? all : 0,
    slotsUnheld: all,
  } as const;
  return [...counted, open].map(({ name, slots, slotsUnheld, ...numbers }) => ({
    rule: 'too-many-containers',
    slots,
    slotsUnheld,
    message: msg('host-limits.placement', { ...numbers, team, limit: msg(`host-limits.name-${name}`) }),
    numbers,
  }));
}

/** Leaves room for a rollout that replaces a quarter of the replicas at a time. */
const withSurge = (count: number): number => Math.ceil(count * 1.25);
