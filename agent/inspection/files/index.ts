import type { FilesApi } from './api.ts';
import { MeshFiles, type MeshFilesDeps } from './mesh-files.ts';
import { containerFileRoutes } from './routes.ts';

export const filesModule = { routes: [containerFileRoutes] };

/** Creates the service that copies files to and from containers, and saves containers as images. */
export function createFilesModule(deps: MeshFilesDeps) {
  const api: FilesApi = { containerFiles: new MeshFiles(deps) };
  return { api, services: api };
}
