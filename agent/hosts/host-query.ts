import type { Static, TSchema } from 'typebox';
import { Compile } from 'typebox/compile';
import { ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { decodeJson, encodeJson } from '../catalog/record-body.ts';
import type { Transport } from '../mesh/transport.ts';

const TIMEOUT_MS = 1_500;

/** Serves an idempotent call, and returns the function that sends it to a host. That returns undefined if the host does not respond. */
export function hostQuery<Q extends TSchema, R extends TSchema>(
  transport: Pick<Transport, 'hostId' | 'call' | 'handle'>,
  method: string,
  call: { readonly request: Q; readonly response: R; readonly timeoutMs?: number },
  respond: (request: Static<Q>) => Static<R> | Promise<Static<R>>,
): (hostId: HostId, request: Static<Q>) => Promise<Static<R> | undefined> {
  const [requests, responses] = [Compile(call.request), Compile(call.response)];
  const { timeoutMs = TIMEOUT_MS } = call;
  transport.handle(method, async (_from, body) =>
    encodeJson(await respond(decodeJson<Static<Q>>(body, (value) => requests.Check(value), method))),
  );
  return async (hostId, request) => {
    if (hostId === transport.hostId) return respond(request);
    try {
      const body = await transport.call(hostId, method, encodeJson(request), { timeoutMs });
      return decodeJson<Static<R>>(body, (value) => responses.Check(value), method);
    } catch (error) {
      if (error instanceof ShoalError) return undefined;
      throw error;
    }
  };
}
