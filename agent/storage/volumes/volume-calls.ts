import Type from 'typebox';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { Name, VolumeName } from '../../../protocol/schemas/foundation/common.ts';
import { CatalogRecords } from '../../foundation/catalog/record-body.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import type { CatalogRecord } from '../../foundation/mesh/core/records/record.ts';
import { defineCall, type Method } from '../../foundation/mesh/define-call.ts';
import type { VolumesContext } from './context.ts';
import { copiesOf, copyKey, runningOperationOf } from './core/copies.ts';
import { volumeRecords } from './records.ts';

const CALL_MS = 10_000;

const Subject = Type.Object({ stack: Name, volumes: Type.Array(VolumeName, { maxItems: limits.volumesPerMove }) });
type Subject = Type.Static<typeof Subject>;

const envelopeOf = (body: Type.TSchema) =>
  Type.Object({ subject: Subject, known: CatalogRecords, body: Type.Unsafe<unknown>(body) });

/** Returns this host's records of volumes, of their copies and of their running operations, and those at other keys. */
export function recordsOfVolumes(
  { catalog, records }: VolumesContext,
  { stack, volumes }: Subject,
  ...otherKeys: readonly string[]
): CatalogRecord[] {
  const keys = volumes.flatMap((name): string[] => {
    const operationId = runningOperationOf(records, { stack, name })?.id;
    const copies = copiesOf(records, stack, name).map(copyKey);
    return [volumeRecords.key(stack, name), ...copies, ...(operationId ? [operationRecords.key(operationId)] : [])];
  });
  return [...new Set([...keys, ...otherKeys])].flatMap((key) => catalog.record(key) ?? []);
}

/**
 * Serves a call between hosts, and returns the function that makes it. Both directions carry the sender's records of the volumes
 * concerned, which the receiver stores first. Neither side therefore has to wait for gossip.
 */
export function serveWithRecords<Request extends Type.TSchema, Response extends Type.TSchema>(
  context: VolumesContext,
  method: Method,
  schemas: { readonly request: Request; readonly response: Response },
  handle: (request: Type.Static<Request>, from: HostId) => Promise<Type.Static<Response>>,
  timeoutMs = CALL_MS,
) {
  const { steward, calls, hostId } = context;
  const call = defineCall(method, {
    request: envelopeOf(schemas.request),
    response: envelopeOf(schemas.response),
    timeoutMs,
  });
  const wrap = ({ stack, volumes }: Subject, body: unknown) => ({
    subject: { stack, volumes },
    known: recordsOfVolumes(context, { stack, volumes }),
    body,
  });
  calls.serve(call, async ({ subject, known, body }, { from }) => {
    await steward.merge(known);
    return wrap(subject, await handle(body as Type.Static<Request>, from));
  });
  return async (
    to: HostId,
    subject: Subject,
    request: Type.Static<Request>,
    signal: AbortSignal,
  ): Promise<Type.Static<Response>> => {
    if (to === hostId) return handle(request, hostId);
    const { known, body } = await calls.call(to, call, wrap(subject, request), { signal });
    await steward.merge(known);
    return body as Type.Static<Response>;
  };
}
