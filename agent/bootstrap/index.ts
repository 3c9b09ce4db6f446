import type { BootstrapApi } from './api.ts';
import { Bootstrap, type BootstrapDeps } from './bootstrap.ts';
import { joinCommandRoutes, joinDownloadRoutes } from './routes.ts';

export const bootstrapModule = { routes: [joinCommandRoutes, joinDownloadRoutes] };

/** Creates the service that installs Shoal on new hosts. */
export const createBootstrapModule = (deps: BootstrapDeps): { api: BootstrapApi } => ({
  api: { bootstrap: new Bootstrap(deps) },
});
