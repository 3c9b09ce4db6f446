import Type from 'typebox';
import { Check } from 'typebox/value';
import type { HostId } from '../../protocol/ids.ts';
import { limits } from '../../protocol/limits.ts';
import { Name, VolumeName } from '../../protocol/schemas/common.ts';
import { CatalogRecordSchema, decodeJson, encodeJson } from '../catalog/record-body.ts';
import { operationRecords } from '../catalog/records.ts';
import type { VolumesContext } from './context.ts';
import { copiesOf, copyKey, readVolume } from './core/copies.ts';
import { volumeRecords } from './records.ts';

const CALL_MS = 10_000;

const Subject = Type.Object({ group: Name, volumes: Type.Array(VolumeName, { maxItems: limits.volumesPerMove }) });
type Subject = Type.Static<typeof Subject>;

/**
 * Serves a call between hosts, and returns the function that makes it. Both directions carry the sender's records of the volumes
 * concerned, which the receiver stores first. Neither side therefore has to wait for gossip.
 */
export function defineCall<Request extends Type.TSchema, Response extends Type.TSchema>(
  { catalog, records, transport, hostId }: VolumesContext,
  method: string,
  schemas: { readonly request: Request; readonly response: Response },
  handle: (request: Type.Static<Request>, from: HostId) => Promise<Type.Static<Response>>,
  timeoutMs = CALL_MS,
) {
  const encode = ({ group, volumes }: Subject, body: unknown): Uint8Array => {
    const keys = volumes.flatMap((name): string[] => {
      const operationId = readVolume(records, group, name)?.operationId;
      const copies = copiesOf(records, group, name).map(copyKey);
      return [volumeRecords.key(group, name), ...copies, ...(operationId ? [operationRecords.key(operationId)] : [])];
    });
    return encodeJson({
      subject: { group, volumes },
      known: [...new Set(keys)].flatMap((key) => catalog.record(key) ?? []),
      body,
    });
  };
  const Envelope = Type.Object({
    subject: Subject,
    known: Type.Array(CatalogRecordSchema, { maxItems: 4_096 }),
    body: Type.Unknown(),
  });
  const decode = async <Body extends Type.TSchema>(bytes: Uint8Array, schema: Body) => {
    const isValid = (value: unknown) => Check(Envelope, value) && Check(schema, value.body);
    const { subject, known, body } = decodeJson<Type.Static<typeof Envelope>>(bytes, isValid, method);
    await catalog.commit(known);
    return { subject, body: body as Type.Static<Body> };
  };
  transport.handle(method, async (from, bytes) => {
    const { subject, body } = await decode(bytes, schemas.request);
    return encode(subject, await handle(body, from));
  });
  return async (
    to: HostId,
    subject: Subject,
    request: Type.Static<Request>,
    signal: AbortSignal,
  ): Promise<Type.Static<Response>> => {
    if (to === hostId) return handle(request, hostId);
    const response = await transport.call(to, method, encode(subject, request), { timeoutMs, signal });
    return (await decode(response, schemas.response)).body;
  };
}
