import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { type ImageOperationRecord, isImageOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { activeMember } from '../../../foundation/hosts/core/members.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { beginOperation, readOperation, requestCancel } from '../../../foundation/operations/core/lifecycle.ts';
import { manifestRecords } from '../records.ts';

/** Starts an operation that pulls an image onto the given hosts. */
export function preheat(command: CommandOf<'image.preheat'>, view: CatalogView, context: DecideContext): Verdict {
  const { repository, digest, image: reference, hosts } = command;
  if (view.get(manifestRecords.key(repository, digest)) === undefined) {
    const fieldErrors = [{ pointer: '/image', detail: msg('images.field-image-not-found') }];
    return refuse('not-found', msg('images.manifest-not-found', { repository, digest }), fieldErrors);
  }
  return start({ kind: 'preheat', image: { reference, repository, digest }, hosts }, view, context);
}

/** Starts an operation in which hosts check their stored blobs against their digests. */
export const verify = (
  { hosts, isBucket }: CommandOf<'image.verify'>,
  view: CatalogView,
  context: DecideContext,
): Verdict => start({ kind: 'verify', hosts, ...(isBucket && { isBucket }) }, view, context);

/** Starts an operation in which hosts garbage-collect unreferenced blobs. */
export const collect = (
  { hosts, graceMs }: CommandOf<'image.gc'>,
  view: CatalogView,
  context: DecideContext,
): Verdict => start({ kind: 'collect', hosts, ...(graceMs === undefined ? {} : { graceMs }) }, view, context);

/** Requests cancellation of a running image operation. Repeating the request changes nothing. */
export function cancelImageOperation(command: CommandOf<'image-operation.cancel'>, view: CatalogView): Verdict {
  const before = readOperation(view, command.operationId);
  if (before === undefined || !isImageOperation(before)) {
    return refuse('not-found', msg('images.operation-not-found', { operationId: command.operationId }));
  }
  return requestCancel(before);
}

type OperationRequest = Pick<ImageOperationRecord, 'kind' | 'image' | 'graceMs' | 'isBucket' | 'hosts'>;

/** Creates an operation. If an identical one is already running, returns that one and writes nothing. */
function start(request: OperationRequest, view: CatalogView, context: DecideContext): Verdict {
  const hosts = [...new Set(request.hosts)].sort(compareText);
  for (const hostId of hosts) {
    const member = activeMember(view, hostId);
    if (!member.ok)
      return { ...member, fieldErrors: [{ pointer: '/hosts', detail: msg('images.field-not-a-member', { hostId }) }] };
  }
  const requested = { ...request, hosts };
  const running = runningImageOperations(view);
  const same = running.find((operation) => isSame(operation, requested));
  if (same !== undefined) {
    return { ok: true, writes: [], body: same, primaryKey: operationRecords.key(same.id), operation: same };
  }
  if (running.length >= limits.imageOperations) {
    return refuse('in-progress', msg('images.too-many-operations', { count: running.length }));
  }
  const operation: ImageOperationRecord = { ...requested, ...beginOperation(context), results: [] };
  const key = operationRecords.key(operation.id);
  return { ok: true, writes: [{ key, value: operation }], body: operation, primaryKey: key, operation };
}

/** Returns the running image operations, oldest first. */
const runningImageOperations = (view: Pick<CatalogView, 'list'>): readonly ImageOperationRecord[] =>
  view
    .list(operationRecords.prefix())
    .flatMap(({ value }) => (isImageOperation(value) && value.state === 'running' ? [value] : []));

const isSame = (running: ImageOperationRecord, requested: OperationRequest): boolean =>
  running.cancelRequested !== true &&
  running.kind === requested.kind &&
  running.image?.repository === requested.image?.repository &&
  running.image?.digest === requested.image?.digest &&
  running.isBucket === requested.isBucket &&
  running.graceMs === requested.graceMs &&
  isSameList(running.hosts, requested.hosts);

const isSameList = (a: readonly HostId[], b: readonly HostId[]): boolean =>
  a.length === b.length && a.every((hostId, index) => hostId === b[index]);
