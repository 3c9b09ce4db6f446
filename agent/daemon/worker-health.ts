import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { ListenOptions } from 'node:net';
import { ShoalError } from '../../protocol/errors.ts';
import { problemOfError } from '../../protocol/foundation/problem.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { ReadinessStatus } from '../foundation/hosts/api.ts';

const CONNECTIONS_MAX = 64;

/** Creates what a worker has instead of the API. It serves `/livez` and `/readyz`, and tells any other client to use a member. */
export function createWorkerHealth(readiness: () => ReadinessStatus) {
  const errorAt = (path: string | undefined): ShoalError | undefined => {
    if (path === '/livez') return undefined;
    if (path !== '/readyz') return new ShoalError('worker-host', msg('uplink.no-api'));
    const status = readiness();
    return status.ready ? undefined : new ShoalError('not-ready', status.reason);
  };
  const server: Server = createServer((request, response) => {
    const error = errorAt(request.url);
    const problem = error && problemOfError(error);
    const type = problem ? 'application/problem+json' : 'application/json';
    response.writeHead(problem?.status ?? 200, { 'content-type': type, connection: 'close' });
    response.end(JSON.stringify(problem ?? { status: 'ok' }));
  });
  server.maxConnections = CONNECTIONS_MAX;
  return {
    server,
    listen: (options: ListenOptions) => once(server.listen(options), 'listening'),
    close: () => server.close().closeAllConnections(),
  };
}
