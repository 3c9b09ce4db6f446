import { AsyncLocalStorage } from 'node:async_hooks';
import { createApi } from '../../../agent/daemon/api.ts';
import type { Platform } from '../../../agent/daemon/modules.ts';
import { type Log, silentLog } from '../../../agent/foundation/lib/log.ts';
import { type HttpRequest, type HttpResponse, responseOf } from '../world.ts';

/** The agent that serves a request. */
interface Server {
  readonly platform: Platform;
  readonly log: Log;
}

/** Sends a request to the API of a simulated agent. */
export type SendToAgent = (server: Server, request: HttpRequest) => Promise<HttpResponse>;

/** Forwards to an object that is known only during a request. What a route reads before, when it is registered, is forwarded too. */
function forwardTo<T extends object>(current: () => T | undefined): T {
  return new Proxy({} as T, {
    get(_, name) {
      const target = current();
      if (target === undefined) return forwardTo(() => Reflect.get(current() ?? {}, name) as object | undefined);
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      // A download watches the catalog, and its listener is called outside the request.
      if (name === 'watch') return (listener: () => void) => member.call(target, AsyncLocalStorage.bind(listener));
      return member.bind(target);
    },
  });
}

/**
 * Creates one HTTP server for all agents of this process. Building one and compiling its schemas takes over a second, which is as much
 * as the rest of a run would take for each agent. The server keeps no state between requests, except for the downloads that are under way.
 */
export async function createSharedApi(): Promise<SendToAgent> {
  const servers = new AsyncLocalStorage<Server>();
  const api = await createApi({
    platform: forwardTo(() => servers.getStore()?.platform),
    log: { ...silentLog, error: (fields, message) => servers.getStore()?.log.error(fields, message) },
  });
  let requests = 0;
  return async (server, { method, path: url, headers, body }) => {
    // Failed sign-ins are counted by address.
    const remoteAddress = `127.${(++requests >> 16) & 255}.${(requests >> 8) & 255}.${requests & 255}`;
    const payload = body === undefined ? {} : { payload: Buffer.from(body) };
    const response = await servers.run(server, async () =>
      api.inject({ method, url, headers, remoteAddress, ...payload }),
    );
    return responseOf(response.statusCode, String(response.headers['content-type']), response.rawPayload);
  };
}
