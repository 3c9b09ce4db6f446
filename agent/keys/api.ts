import type { MeshKeyStatus } from '../../protocol/schemas/mesh-key.ts';

/** What routes use of the keys module. */
export interface KeysApi {
  meshKeyStatus(): Promise<MeshKeyStatus>;
}
