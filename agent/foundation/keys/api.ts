import type { MeshKeyStatus } from '../../../protocol/schemas/foundation/mesh-key.ts';

/** What routes use of the keys module. */
export interface KeysApi {
  meshKeyStatus(): Promise<MeshKeyStatus>;
}
