import { authorize } from '../access/authorize.ts';
import { visibleTo } from '../access/core/hide-config.ts';
import { createServer, type ServerOptions } from '../http/server.ts';
import type { Api } from '../http/typed.ts';
import { allRoutes } from './modules.ts';
import type { Platform } from './platform.ts';

/** Creates the HTTP API with the routes of all modules. */
export const createApi = (options: Omit<ServerOptions<Platform>, 'routes' | 'authorize' | 'visibleTo'>): Promise<Api> =>
  createServer({ ...options, routes: allRoutes, authorize, visibleTo });
