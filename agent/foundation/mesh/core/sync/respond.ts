import type { HostId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { assertNever, type Context } from '../../../lib/core/context.ts';
import type { LivenessUpdate } from '../messages.ts';
import { catalogSummary } from '../records/catalog.ts';
import type { SignedHostRecord } from '../records/host-record.ts';
import type { CatalogRecord } from '../records/record.ts';
import { inBatches } from './batches.ts';
import {
  differingLeaves,
  keysOfLeaves,
  keysWanted,
  leafHashes,
  recordBytes,
  recordsLacking,
  recordsOf,
  upperHashes,
} from './compare-catalog.ts';
import { hostRecordBytes, newerThan, olderThan, unknownTo } from './compare-hosts.ts';
import { refill, type SyncPeer } from './peers.ts';
import { syncLimits } from './sync-limits.ts';
import type { SyncEffect, SyncMessage, SyncView } from './sync-messages.ts';

type MessageOf<K extends SyncMessage['type']> = Extract<SyncMessage, { type: K }>;

/** The estimated cost of a message and of one list entry, charged to the peer's budget. */
const MESSAGE_BYTES = 256;
const ENTRY_BYTES = 96;

export const summaryOf = (view: SyncView, isReply: boolean): MessageOf<'summary'> => ({
  type: 'summary',
  liveness: view.liveness.livenessHash(),
  hosts: view.hosts.summary(),
  catalog: catalogSummary(view.catalog),
  isReply,
  droppedMs: view.catalog.vector.droppedMs,
  wantsVector: false,
});

/** Handles one anti-entropy message. If the peer's budget is used up, its data is applied but it gets no response. */
export function respond(
  peer: SyncPeer,
  from: HostId,
  message: SyncMessage,
  view: SyncView,
  ctx: Context,
): readonly SyncEffect[] {
  switch (message.type) {
    case 'catalog-records':
      return [{ type: 'apply-catalog', from, records: message.records }];
    case 'catalog-vector':
      return message.catalog === catalogSummary(view.catalog) ? [{ type: 'apply-vector', from, vector: message }] : [];
    case 'host-records':
      return [{ type: 'apply-hosts', from, records: message.records.slice(0, limits.members) }];
    case 'liveness-list':
      return [
        { type: 'apply-liveness', from, updates: message.updates.slice(0, limits.members) },
        ...send(peer, from, ctx, () => (message.isReply ? [] : onLivenessList(message, view))),
      ];
    default:
      return send(peer, from, ctx, (bytes) => reply(message, view, ctx, bytes));
  }
}

type SyncRequest = Exclude<
  SyncMessage,
  { type: 'catalog-records' | 'catalog-vector' | 'host-records' | 'liveness-list' }
>;

function reply(message: SyncRequest, view: SyncView, ctx: Context, totalBytes: number): readonly SyncMessage[] {
  switch (message.type) {
    case 'summary':
      return [...onSummary(message, view), ...vectorFor(message, view, ctx)];
    case 'host-versions':
      return onHostVersions(message, view, ctx, totalBytes);
    case 'catalog-buckets':
      return onBuckets(message, view, ctx);
    case 'catalog-keys':
      return onKeys(message, view, ctx, totalBytes);
    case 'catalog-want':
      return catalogMessages(recordsOf(view.catalog, message.keys), totalBytes);
    default:
      return assertNever(message);
  }
}

/** Builds the responses and charges them to the peer's budget. */
function send(
  peer: SyncPeer,
  to: HostId,
  ctx: Context,
  build: (bytes: number) => readonly SyncMessage[],
): readonly SyncEffect[] {
  const budgetBytes = refill(peer, ctx.nowMs);
  if (budgetBytes <= 0) return [];
  const messages = build(Math.min(budgetBytes, syncLimits.responseBytes));
  for (const message of messages) peer.budgetBytes -= messageBytes(message);
  // A request costs work even if it needs no response.
  peer.budgetBytes -= MESSAGE_BYTES;
  return messages.map((message) => ({ type: 'send', to, message }));
}

/**
 * Responds only if the summaries differ. The response has this member's summary, which lets the peer detect progress,
 * and the first message of the comparison for each part that differs.
 */
function onSummary(theirs: MessageOf<'summary'>, view: SyncView): readonly SyncMessage[] {
  const own = summaryOf(view, true);
  const messages: SyncMessage[] = [];
  if (own.liveness !== theirs.liveness) {
    messages.push({ type: 'liveness-list', updates: view.liveness.livenessList(), isReply: false });
  }
  if (own.hosts !== theirs.hosts) {
    messages.push({ type: 'host-versions', versions: view.hosts.versions(), isReply: false });
  }
  if (own.catalog !== theirs.catalog) messages.push({ type: 'catalog-buckets', hashes: upperHashes(view.catalog) });
  return messages.length === 0 ? [] : [own, ...messages];
}

/** Responds with the version vector if it was asked for, and holds for the peer too. */
function vectorFor(
  { wantsVector, catalog }: MessageOf<'summary'>,
  view: SyncView,
  ctx: Context,
): readonly SyncMessage[] {
  if (!wantsVector || catalog !== catalogSummary(view.catalog)) return [];
  return [{ type: 'catalog-vector', catalog, ...view.catalog.vector.toShared(ctx.nowMs) }];
}

/** Responds with only the entries that differ from the peer's list. */
function onLivenessList(theirs: MessageOf<'liveness-list'>, view: SyncView): readonly SyncMessage[] {
  const name = ({ hostId, status, incarnation }: LivenessUpdate) => `${hostId} ${status} ${incarnation}`;
  const known = new Set(theirs.updates.map(name));
  const updates = view.liveness.livenessList().filter((update) => !known.has(name(update)));
  return updates.length === 0 ? [] : [{ type: 'liveness-list', updates, isReply: true }];
}

/**
 * Compares host record versions. An initial list is complete: the response has the records that the peer lacks and the
 * versions that this member wants. A reply lists only what the peer wants.
 */
function onHostVersions(
  { versions, isReply }: MessageOf<'host-versions'>,
  { hosts }: SyncView,
  ctx: Context,
  totalBytes: number,
): readonly SyncMessage[] {
  const newer = newerThan(hosts, versions, ctx.nowMs);
  if (isReply) return hostMessages(newer, totalBytes);
  const wanted = olderThan(hosts, versions);
  return [
    ...(wanted.length === 0 ? [] : [{ type: 'host-versions' as const, versions: wanted, isReply: true }]),
    ...hostMessages([...unknownTo(hosts, versions), ...newer], totalBytes),
  ];
}

/** Descends the hash tree: responds to upper buckets with leaf hashes, and to leaves with keys. */
function onBuckets({ hashes }: MessageOf<'catalog-buckets'>, view: SyncView, ctx: Context): readonly SyncMessage[] {
  const messages: SyncMessage[] = [];
  const below = leafHashes(view.catalog, hashes);
  if (below.length > 0) messages.push({ type: 'catalog-buckets', hashes: below });
  const leaves = differingLeaves(view.catalog, hashes);
  if (leaves.length > 0) {
    messages.push({ type: 'catalog-keys', ...keysOfLeaves(view.catalog, leaves, ctx.rng()), isReply: false });
  }
  return messages;
}

function onKeys(
  { buckets, keys }: MessageOf<'catalog-keys'>,
  { catalog }: SyncView,
  ctx: Context,
  totalBytes: number,
): readonly SyncMessage[] {
  const wanted = keysWanted(catalog, keys, ctx.nowMs);
  return [
    ...(wanted.length === 0 ? [] : [{ type: 'catalog-want' as const, keys: wanted }]),
    ...catalogMessages(recordsLacking(catalog, buckets, keys, ctx.nowMs), totalBytes),
  ];
}

function catalogMessages(records: Iterable<CatalogRecord>, totalBytes: number): readonly SyncMessage[] {
  const batches = inBatches(records, recordBytes, { messageBytes: syncLimits.messageBytes, totalBytes });
  return batches.map((batch) => ({ type: 'catalog-records', records: batch }));
}

function hostMessages(records: readonly SignedHostRecord[], totalBytes: number): readonly SyncMessage[] {
  const batches = inBatches(records, hostRecordBytes, { messageBytes: syncLimits.messageBytes, totalBytes });
  return batches.map((batch) => ({ type: 'host-records', records: batch }));
}

/** Estimates the encoded size of a message. */
function messageBytes(message: SyncMessage): number {
  switch (message.type) {
    case 'summary':
      return MESSAGE_BYTES;
    case 'liveness-list':
      return MESSAGE_BYTES + message.updates.length * ENTRY_BYTES;
    case 'host-versions':
      return MESSAGE_BYTES + message.versions.length * ENTRY_BYTES;
    case 'host-records':
      return message.records.reduce((bytes, record) => bytes + hostRecordBytes(record), MESSAGE_BYTES);
    case 'catalog-buckets':
      return MESSAGE_BYTES + (message.hashes.length * ENTRY_BYTES) / 4;
    case 'catalog-keys':
      return MESSAGE_BYTES + message.keys.length * ENTRY_BYTES * 2;
    case 'catalog-vector':
      return MESSAGE_BYTES + message.seen.length * ENTRY_BYTES;
    case 'catalog-want':
      return MESSAGE_BYTES + message.keys.length * ENTRY_BYTES;
    case 'catalog-records':
      return message.records.reduce((bytes, record) => bytes + recordBytes(record), MESSAGE_BYTES);
    default:
      return assertNever(message);
  }
}
