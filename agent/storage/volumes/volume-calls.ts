import Type from 'typebox';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { Name, VolumeName } from '../../../protocol/schemas/foundation/common.ts';
import { CatalogRecords } from '../../foundation/catalog/record-body.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import { defineCall, type Method } from '../../foundation/mesh/define-call.ts';
import type { VolumesContext } from './context.ts';
import { copiesOf, copyKey, readVolume } from './core/copies.ts';
import { volumeRecords } from './records.ts';

const CALL_MS = 10_000;

const Subject = Type.Object({ stack: Name, volumes: Type.Array(VolumeName, { maxItems: limits.volumesPerMove }) });
type Subject = Type.Static<typeof Subject>;

const envelopeOf = (body: Type.TSchema) =>
  Type.Object({ subject: Subject, known: CatalogRecords, body: Type.Unsafe<unknown>(body) });

/**
 * Serves a call between hosts, and returns the function that makes it. Both directions carry the sender's records of the volumes
 * concerned, which the receiver stores first. Neither side therefore has to wait for gossip.
 */
export function serveWithRecords<Request extends Type.TSchema, Response extends Type.TSchema>(
  { catalog, records, calls, hostId }: VolumesContext,
  method: Method,
  schemas: { readonly request: Request; readonly response: Response },
  handle: (request: Type.Static<Request>, from: HostId) => Promise<Type.Static<Response>>,
  timeoutMs = CALL_MS,
) {
  const call = defineCall(method, {
    request: envelopeOf(schemas.request),
    response: envelopeOf(schemas.response),
    timeoutMs,
  });
  const wrap = ({ stack, volumes }: Subject, body: unknown) => {
    const keys = volumes.flatMap((name): string[] => {
      const operationId = readVolume(records, stack, name)?.operationId;
      const copies = copiesOf(records, stack, name).map(copyKey);
      return [volumeRecords.key(stack, name), ...copies, ...(operationId ? [operationRecords.key(operationId)] : [])];
    });
    return { subject: { stack, volumes }, known: [...new Set(keys)].flatMap((key) => catalog.record(key) ?? []), body };
  };
  calls.serve(call, async ({ subject, known, body }, { from }) => {
    await catalog.commit(known);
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
    await catalog.commit(known);
    return body as Type.Static<Response>;
  };
}
