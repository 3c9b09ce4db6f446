import type { Decision, OfferView, Refusal, SkippedHost } from '../../../protocol/schemas/foundation/operation.ts';
import type { Step } from '../../../protocol/schemas/foundation/operation-step.ts';
import { count, formatBytes, printableLine } from './format.ts';
import type { Paint } from './paint.ts';
import { type Column, tableLines } from './table.ts';

/** The columns are in the order in which the auctioneer compares offers. */
const OFFER_COLUMNS: readonly Column<OfferView>[] = [
  { title: 'HOST', cell: (offer) => offer.hostName },
  { title: 'AWARDED', cell: (offer) => offer.awarded, isNumber: true },
  { title: 'SLOTS', cell: (offer) => offer.slots, isNumber: true },
  { title: 'RECENT FAILURES', cell: (offer) => offer.recentFailures, isNumber: true },
  { title: 'ZONE', cell: (offer) => offer.zone },
  { title: 'APP REPLICAS', cell: (offer) => offer.appReplicas, isNumber: true },
  { title: 'FREE MEMORY', cell: freeMemory, isNumber: true },
  { title: 'HAS IMAGE', cell: (offer) => (offer.imagePresent ? 'yes' : 'no') },
  { title: 'CONTAINERS', cell: (offer) => offer.containers, isNumber: true },
];

const REFUSAL_COLUMNS: readonly Column<Refusal>[] = [
  { title: 'HOST', cell: (refusal) => refusal.hostName },
  { title: 'RULE', cell: (refusal) => refusal.rule },
  { title: 'REASON', cell: (refusal) => refusal.detail + (refusal.transient ? ' (temporary)' : '') },
  { title: 'VALUES', cell: (refusal) => numbers(refusal) },
];

function freeMemory(offer: OfferView): string {
  const share = offer.memoryAllocatableBytes === 0 ? 0 : offer.memoryFreeBytes / offer.memoryAllocatableBytes;
  return `${formatBytes(offer.memoryFreeBytes)} (${Math.round(share * 100)}%)`;
}

/** The API calls reserved capacity `promised`. */
const valueName = (field: string): string => field.replace(/Bytes$/, '').replace(/^promised/, 'reserved');

const numbers = (refusal: Refusal): string =>
  Object.entries(refusal.numbers)
    .map(([name, value]) => `${valueName(name)}=${name.endsWith('Bytes') ? formatBytes(value) : value}`)
    .join(' ');

export const refusalLines = (refusals: readonly Refusal[], paint: Paint): string[] =>
  tableLines(REFUSAL_COLUMNS, refusals, paint);

/** Formats the offers of an auction, starting with the hosts that won the most replicas. */
export const offerLines = (offers: readonly OfferView[], paint: Paint): string[] => [
  'Offers (criteria are compared from left to right)',
  ...tableLines(
    OFFER_COLUMNS,
    [...offers].sort((a, b) => b.awarded - a.awarded || a.hostName.localeCompare(b.hostName)),
    paint,
  ),
];

/** Formats one auction round: its offers, refusals and placements. */
export function decisionLines(decision: Decision, names: ReadonlyMap<string, string>, paint: Paint): string[] {
  const auctioneer = names.get(decision.auctioneer) ?? decision.auctioneer;
  const version = decision.version === undefined ? '' : ` for v${decision.version}`;
  const heading = `auction at ${decision.at} by ${auctioneer}${version}: ${decision.placed.length} of ${count(decision.wanted, 'replica')} placed`;
  const placed = [...decision.placed]
    .sort((a, b) => a.replica - b.replica)
    .map(
      ({ replica, hostId, containerId }) => `  replica ${replica} -> ${names.get(hostId) ?? hostId}  ${containerId}`,
    );
  return [
    paint('strong', heading),
    ...(decision.notes ?? []).map(({ detail }) => printableLine(detail)),
    ...(decision.offers.length === 0 ? [] : ['', ...offerLines(decision.offers, paint)]),
    ...section('Refusals', decision.refusals.length, refusalLines(decision.refusals, paint)),
    ...section('Placed', placed.length, placed),
  ];
}

const section = (title: string, size: number, lines: readonly string[]): string[] =>
  size === 0 ? [] : ['', title, ...lines];

/** Maps host ids to the names that appear in auctions and steps. */
export function hostNames(decisions: readonly Decision[], steps: readonly Step[]): Map<string, string> {
  const named = [...decisions.flatMap(({ offers, refusals }) => [...offers, ...refusals]), ...steps];
  return new Map(named.flatMap(({ hostId, hostName }) => (hostId && hostName ? [[hostId, hostName] as const] : [])));
}

/** Names a host that a global app skips, and the reason. */
export const skippedText = ({ hostName, rule, detail = rule }: SkippedHost): string =>
  `${hostName}: ${printableLine(detail)}`;
