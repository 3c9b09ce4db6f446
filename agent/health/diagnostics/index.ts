import type { DiagnosticsApi } from './api.ts';
import { diagnosticsRoutes } from './routes.ts';
import type { ReadServiceLog } from './service-logs.ts';
import { type BundleDeps, serviceLogCall, writeBundle } from './write-bundle.ts';

export const diagnosticsModule = { routes: [diagnosticsRoutes] };

export interface DiagnosticsAdapters {
  readonly readServiceLog: ReadServiceLog;
}

/** Serves this host's service logs to other members, and writes support bundles. */
export function createDiagnosticsModule(deps: BundleDeps & DiagnosticsAdapters) {
  deps.calls.serve(serviceLogCall, ({ service }) => deps.readServiceLog(service));
  const api: DiagnosticsApi = { supportBundle: (signal) => writeBundle(deps, signal) };
  return { api };
}
