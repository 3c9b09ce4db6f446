import { sharedLimitNames } from '../../../../../protocol/schemas/tenancy/shared-limit.ts';
import { listOwners, ownerOf } from '../../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../../foundation/access/records.ts';
import type { AnyCommand } from '../../../../foundation/catalog/core/command.ts';
import { overlay } from '../../../../foundation/catalog/core/overlay.ts';
import type { Actor } from '../../../../foundation/catalog/core/permission.ts';
import type { CatalogView, Write } from '../../../../foundation/catalog/core/verdict.ts';
import type { FootprintChange } from '../../../../foundation/mesh/core/records/footprint.ts';
import { kindOf } from '../../../../foundation/mesh/core/records/key-index.ts';
import { appRecords } from '../../../../workloads/apps/records.ts';
import { type Holder, holderOf } from './accounts.ts';
import { type Charge, chargesOf, isHistory, isRequestLimit, isSizeLimit } from './shared-limits.ts';
import type { Demand, ShareState } from './standing.ts';

/** Commands that remove or stop something, or that a user needs in order to sign in. */
const ALWAYS_ACCEPTED =
  /\.(delete|undeploy|cancel|revoke|untag|stop|unschedule|remove-host)$|^(session|password|second-factor)\./;
/** Agents send these with an admin's rights on behalf of a team: for upstream images, schedules, previews and drills. */
const SENT_FOR_TEAMS = /^(image\.push|backup\.(create|add)|preview\.create|stack\.fork)/;
/** The kinds of records that a team adds while it only operates what it already has. */
const ROUTINE_KINDS = new Set([
  'runs',
  'ticks',
  'stackchunks',
  'builds',
  'buildtriggers',
  'stackpushes',
  'forgestatuses',
  'seeds',
  'backups',
  'restorechunks',
  'volumecopies',
  'accesstokens',
  'memberships',
  'repositories',
]);
const ROUTINE_TOLERANCE = 1.25;
/** A scale or a rollback adds less than this, besides its operation. */
const SMALL_GROWTH_BYTES = 4_096;

const isNew = ({ before, after }: FootprintChange) => before === undefined && after !== undefined;
const netCharges = ({ before, after }: FootprintChange) => [...chargesOf(before, -1), ...chargesOf(after)];

/** Checks whether a command may use the reserve of the mesh admins. */
export const canUseReserve = ({ kind }: AnyCommand, { role }: Actor): boolean =>
  role === 'admin' && !SENT_FOR_TEAMS.test(kind);

/** Checks whether a command is accepted whatever its sender uses. */
export function isAlwaysAccepted(view: CatalogView, command: AnyCommand, writes: readonly Write[]): boolean {
  // A password reset adds no user.
  if (command.kind === 'invitation.accept') return writes.every(({ key }) => kindOf(key) !== 'users');
  if (command.kind !== 'app.scale') return ALWAYS_ACCEPTED.test(command.kind);
  const { deployments = [] } = view.get(appRecords.key(command.stack, command.app)) ?? {};
  return deployments.some(({ cluster, replicas }) => cluster === command.cluster && command.replicas < replicas);
}

/** Returns how far beyond its share of the catalog's size a team may go with these changes. */
function toleranceOf(changes: readonly FootprintChange[]): number {
  const lasting = changes.filter((change) => !isHistory(change));
  const added = lasting.filter(isNew).map(({ key }) => kindOf(key));
  if (added.some((kind) => !ROUTINE_KINDS.has(kind))) return 1;
  const growthBytes = lasting.reduce(
    (sum, { before, after }) => sum + (after?.sizeBytes ?? 0) - (before?.sizeBytes ?? 0),
    0,
  );
  // Neither can be repeated without end, because operations and repositories have their own limits.
  const startsOperation = changes.some((change) => isNew(change) && kindOf(change.key) === 'operations');
  const setsRetentionOrRole = lasting.every(
    ({ key, before }) => kindOf(key) === 'repositories' || (kindOf(key) === 'memberships' && before !== undefined),
  );
  return growthBytes <= SMALL_GROWTH_BYTES && (startsOperation || setsRetentionOrRole) ? Infinity : ROUTINE_TOLERANCE;
}

/** A transferred name brings all its records to the new team, and a stack also those of the names that it owns. */
function transferCharges({ view, ledger }: ShareState, after: CatalogView, writes: readonly Write[]): Charge[] {
  if (!writes.some(({ key }) => ownerRecords.owns(key))) return [];
  const accounts = listOwners(after)
    .filter(({ kind, name, team }) => team !== ownerOf(view, kind, name))
    .map(({ kind, name }) => `${kind}/${name}` as const);
  return sharedLimitNames
    .filter((limit) => limit !== 'events' && limit !== 'deleted-values')
    .flatMap((limit) =>
      accounts.map((account) => ({ limit, account, amount: ledger.useOf(limit).byAccount.get(account) ?? 0 })),
    );
}

/** Returns what a batch of writes needs of each share. `changes` are the footprints of the same writes. */
export function demandsOf(state: ShareState, writes: readonly Write[], changes: readonly FootprintChange[]): Demand[] {
  const after = overlay(state.view, writes);
  const transfers = transferCharges(state, after, writes);
  const tolerance = transfers.length > 0 ? 1 : toleranceOf(changes);
  const charges = changes.flatMap((change): Charge[] => {
    const net = netCharges(change);
    if (isHistory(change)) return net.filter(({ limit }) => isRequestLimit(limit));
    // Deleting is never refused, so a team that deletes too much must pause creating.
    return isNew(change) ? [...net, { limit: 'deletions', account: net[0]?.account, amount: 1 }] : net;
  });
  return sumByHolder(after, [...charges, ...transfers]).flatMap((demand) => {
    if (!isSizeLimit(demand.limit)) return demand;
    return tolerance === Infinity ? [] : { ...demand, tolerance };
  });
}

/** Adds up charges by limit and holder, and returns the sums that are positive. */
export function sumByHolder(view: CatalogView, charges: readonly Charge[]): Demand[] {
  const sums = new Map<string, Demand>();
  for (const { limit, account, sender, amount } of charges) {
    const hasOwnShare = sender !== undefined && holderOf(view, `actor/${sender}`) !== undefined;
    const holders = new Set<Holder | undefined>([
      account && holderOf(view, account),
      hasOwnShare ? `user/${sender}` : undefined,
    ]);
    for (const holder of holders) {
      const id = `${limit} ${holder}`;
      if (holder !== undefined) sums.set(id, { limit, holder, amount: (sums.get(id)?.amount ?? 0) + amount });
    }
  }
  return [...sums.values()].filter(({ amount }) => amount > 0);
}
