import Type, { type Static, type TSchema } from 'typebox';
import { Compile } from 'typebox/compile';
import type { HostId } from '../../protocol/ids.ts';
import { AuditEntry } from '../../protocol/schemas/audit.ts';
import { Inspection, Search } from '../../protocol/schemas/audit-calls.ts';
import { Bytes } from '../../protocol/schemas/common.ts';
import { decodeJson, encodeJson } from '../catalog/record-body.ts';
import type { HostLoss } from '../hosts/host-loss.ts';
import { deadlineAfter } from '../lib/deadline-after.ts';
import type { Transport } from '../mesh/transport.ts';
import { SEGMENT_NAME } from './core/segments.ts';

/** A search without matches reads all of a host's files. */
const TIMEOUT_MS = 20_000;

export interface CallDeps {
  readonly transport: Transport;
  readonly losses: Pick<HostLoss, 'watch'>;
}

/** Declares a call. The result registers its handler, and returns a function that calls any member, including this one. */
function defineCall<Q extends TSchema, R extends TSchema>(method: string, request: Q, response: R) {
  const [requests, responses] = [Compile(request), Compile(response)];
  return ({ transport, losses }: CallDeps, handle: (request: Static<Q>, signal: AbortSignal) => Promise<Static<R>>) => {
    transport.handle(method, async (_from, body, signal) =>
      encodeJson(
        await handle(
          decodeJson(body, (value) => requests.Check(value), method),
          signal,
        ),
      ),
    );
    return async (hostId: HostId, body: Static<Q>): Promise<Static<R>> => {
      if (hostId === transport.hostId) return handle(body, deadlineAfter(TIMEOUT_MS));
      const lost = new AbortController();
      const unwatch = losses.watch(hostId, (error) => lost.abort(error));
      try {
        const bytes = await transport.call(hostId, method, encodeJson(body), {
          timeoutMs: TIMEOUT_MS,
          signal: lost.signal,
        });
        return decodeJson(bytes, (value) => responses.Check(value), method);
      } catch (error) {
        throw lost.signal.reason ?? error;
      } finally {
        unwatch();
      }
    };
  };
}

const name = Type.String({ pattern: SEGMENT_NAME.source });

export const serveCopy = defineCall('audit.copy', Type.Object({ name, offset: Bytes, lines: Type.String() }), Bytes);
export const serveSearch = defineCall('audit.search', Search, Type.Array(AuditEntry));
export const serveFiles = defineCall(
  'audit.files',
  Type.Object({}),
  Type.Array(Type.Object({ name, sizeBytes: Bytes })),
);
export const serveInspect = defineCall('audit.inspect', Type.Object({ name }), Inspection);
