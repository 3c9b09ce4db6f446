import { type HostId, newId, type OperationId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { type ImageOperationRecord, isImageOperation } from '../../../protocol/schemas/operation.ts';
import { readOperation } from '../../apps/core/operations.ts';
import { type CatalogView, type DecideContext, refuse, timestamp, type Verdict } from '../../catalog/core/verdict.ts';
import { operationRecords } from '../../catalog/records.ts';
import { activeMember } from '../../hosts/core/members.ts';
import { compareText } from '../../lib/core/order.ts';
import { manifestRecords } from '../records.ts';

/** Brings an image to hosts. */
export function preheat(command: CommandOf<'image.preheat'>, view: CatalogView, context: DecideContext): Verdict {
  const { repository, digest, image: reference, hosts } = command;
  if (view.get(manifestRecords.key(repository, digest)) === undefined) {
    const fieldErrors = [{ pointer: '/image', detail: 'no such image' }];
    return refuse('not-found', `Repository "${repository}" has no manifest ${digest}.`, fieldErrors);
  }
  return start({ kind: 'preheat', image: { reference, repository, digest }, hosts }, view, context);
}

/** Has hosts check the blobs they store. */
export const verify = ({ hosts }: CommandOf<'image.verify'>, view: CatalogView, context: DecideContext): Verdict =>
  start({ kind: 'verify', hosts }, view, context);

/** Has hosts drop the blobs that nothing needs. */
export const collect = (
  { hosts, graceMs }: CommandOf<'image.gc'>,
  view: CatalogView,
  context: DecideContext,
): Verdict => start({ kind: 'collect', hosts, ...(graceMs === undefined ? {} : { graceMs }) }, view, context);

/** Asks for the end of a running operation on images. Asked again, nothing changes. */
export function cancelImageOperation(command: CommandOf<'image-operation.cancel'>, view: CatalogView): Verdict {
  const key = operationRecords.key(command.operationId);
  const before = readOperation(view, command.operationId);
  if (before === undefined || !isImageOperation(before)) {
    return refuse('not-found', `There is no operation ${command.operationId} on images.`);
  }
  if (before.state !== 'running') return refuse('conflict', `Operation ${before.id} has ${before.state} already.`);
  const operation: ImageOperationRecord = { ...before, cancelRequested: true };
  const writes = before.cancelRequested === true ? [] : [{ key, value: operation }];
  return { ok: true, writes, body: operation, primaryKey: key, operation };
}

type Asked = Pick<ImageOperationRecord, 'kind' | 'image' | 'graceMs' | 'hosts'>;

/** A running operation that does the same is joined: the request is answered with it, and nothing is written. */
function start(wish: Asked, view: CatalogView, context: DecideContext): Verdict {
  const hosts = [...new Set(wish.hosts)].sort(compareText);
  for (const hostId of hosts) {
    const member = activeMember(view, hostId);
    if (!member.ok) return { ...member, fieldErrors: [{ pointer: '/hosts', detail: `${hostId} is no member` }] };
  }
  const asked = { ...wish, hosts };
  const running = runningImageOperations(view);
  const same = running.find((operation) => isSame(operation, asked));
  if (same !== undefined) {
    return { ok: true, writes: [], body: same, primaryKey: operationRecords.key(same.id), operation: same };
  }
  if (running.length >= limits.imageOperations) {
    const detail = `${running.length} operations on images are running, the most there may be. Wait for one, or cancel one.`;
    return refuse('in-progress', detail);
  }
  const operation: ImageOperationRecord = {
    ...asked,
    id: newId<OperationId>('operation', context.nowMs, context.rng),
    state: 'running',
    results: [],
    createdAt: timestamp(context),
    actor: context.actorId,
    acceptedBy: context.acceptedBy,
  };
  const key = operationRecords.key(operation.id);
  return { ok: true, writes: [{ key, value: operation }], body: operation, primaryKey: key, operation };
}

/** Those that have not ended, oldest first. */
export const runningImageOperations = (view: Pick<CatalogView, 'list'>): readonly ImageOperationRecord[] =>
  view
    .list(operationRecords.prefix())
    .flatMap(({ value }) => (isImageOperation(value) && value.state === 'running' ? [value] : []));

const isSame = (running: ImageOperationRecord, asked: Asked): boolean =>
  running.cancelRequested !== true &&
  running.kind === asked.kind &&
  running.image?.repository === asked.image?.repository &&
  running.image?.digest === asked.image?.digest &&
  running.graceMs === asked.graceMs &&
  isSameList(running.hosts, asked.hosts);

const isSameList = (a: readonly HostId[], b: readonly HostId[]): boolean =>
  a.length === b.length && a.every((hostId, index) => hostId === b[index]);
