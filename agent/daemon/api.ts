import { createServer, type ServerOptions } from '../foundation/http/server.ts';
import type { Api } from '../foundation/http/typed.ts';
import { accessPolicyOf } from './access-policy.ts';
import { allRoutes, type Platform } from './modules.ts';

/** Creates the HTTP API with the routes of all modules. */
export const createApi = (options: Omit<ServerOptions<Platform>, 'routes' | 'policy'>): Promise<Api> =>
  createServer({ ...options, routes: allRoutes, policy: accessPolicyOf(options.platform) });
