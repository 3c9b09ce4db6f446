import Type from 'typebox';
import type { HostId } from '../../../../protocol/ids.ts';
import { namespaceOf } from '../../../../protocol/images/image-reference.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { HostIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import type { SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { OperationSubject } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { DigestSchema, RepositoryName } from '../../../../protocol/schemas/images/image.ts';
import { imageOperationKinds } from '../../../../protocol/schemas/images/image-requests.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { activeMember } from '../../../foundation/hosts/core/members.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { runningOperationsOf } from '../../../foundation/operations/core/locks.ts';
import type { OperationType } from '../../../foundation/operations/core/operation-type.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';
import { manifestRecords } from '../records.ts';

/** A host of an operation. Its name identifies its step, and is stored because the host may leave the mesh. */
const Target = Type.Object({ hostId: HostIdSchema, name: Type.String() });
export type Target = Type.Static<typeof Target>;
const hosts = Type.Array(Target);

export const imagePreheat = operationType(
  'preheat',
  Type.Object({ hosts, repository: RepositoryName, digest: DigestSchema }),
);
export const imageVerification = operationType(
  'verify',
  Type.Object({ hosts, isBucket: Type.Optional(Type.Boolean()) }),
);
export const imageCollection = operationType('collect', Type.Object({ hosts, graceMs: Type.Optional(Type.Integer()) }));

/** Starts an operation that pulls an image onto the given hosts. */
export function preheat(command: CommandOf<'image.preheat'>, view: CatalogView, context: DecideContext): Verdict {
  const { repository, digest, image, hosts } = command;
  if (view.get(manifestRecords.key(repository, digest)) === undefined) {
    const fieldErrors = [{ pointer: '/image', detail: msg('images.field-image-not-found') }];
    return refuse('not-found', msg('images.manifest-not-found', { repository, digest }), fieldErrors);
  }
  const request = {
    title: msg('operation-kinds.preheat', { image, count: new Set(hosts).size }),
    namespace: namespaceOf(repository),
    subject: { type: 'image', name: image },
    inputOf: (hosts: Target[]) => ({ hosts, repository, digest }),
  } as const;
  return start(imagePreheat, hosts, request, view, context);
}

/** Starts an operation in which hosts check their stored blobs, or the objects of the bucket, against their digests. */
export function verify(
  { hosts, isBucket }: CommandOf<'image.verify'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const title = msg(isBucket ? 'images.bucket-verification' : 'operation-kinds.verify', { count: new Set(hosts).size });
  const inputOf = (hosts: Target[]) => ({ hosts, ...(isBucket && { isBucket }) });
  return start(imageVerification, hosts, { title, inputOf }, view, context);
}

/** Starts an operation in which hosts garbage-collect unreferenced blobs. */
export function collect({ hosts, graceMs }: CommandOf<'image.gc'>, view: CatalogView, context: DecideContext): Verdict {
  const title = msg('operation-kinds.collect', { count: new Set(hosts).size });
  const inputOf = (hosts: Target[]) => ({ hosts, ...(graceMs !== undefined && { graceMs }) });
  return start(imageCollection, hosts, { title, inputOf }, view, context);
}

interface OperationRequest<Input> extends Pick<SequentialRecord, 'namespace'> {
  readonly title: Message;
  readonly subject?: OperationSubject;
  readonly inputOf: (hosts: Target[]) => Input;
}

/** Creates an operation. If an identical one is already running, returns that one and writes nothing. */
function start<Input extends object>(
  type: OperationType<Input>,
  hostIds: readonly HostId[],
  { inputOf, ...fields }: OperationRequest<NoInfer<Input>>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const hostsByName = new Map<string, Target>();
  for (const hostId of [...new Set(hostIds)].sort(compareText)) {
    const found = activeMember(view, hostId);
    if (!found.ok)
      return { ...found, fieldErrors: [{ pointer: '/hosts', detail: msg('images.field-not-a-member', { hostId }) }] };
    // Both sides of a partition may have admitted a host with this name.
    const name = hostsByName.has(found.member.name) ? hostId : found.member.name;
    hostsByName.set(name, { hostId, name });
  }
  const hosts = [...hostsByName.values()].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const input = inputOf(hosts);
  const running = runningOperationsOf(view).filter(({ kind }) => imageOperationKinds.includes(kind));
  const same = running.find(
    (operation) =>
      type.is(operation) &&
      !operation.cancelRequested &&
      operation.problem === undefined &&
      canonicalJson(operation.input) === canonicalJson(input),
  );
  if (same !== undefined)
    return { ok: true, writes: [], body: {}, primaryKey: operationRecords.key(same.id), operation: same };
  if (running.length >= limits.imageOperations)
    return refuse('in-progress', msg('images.too-many-operations', { count: running.length }));
  return type.start({ subject: { type: 'mesh' }, ...fields, input }, view, context);
}
