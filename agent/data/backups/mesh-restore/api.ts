import type { RestoreReport, RestoreStatus } from '../../../../protocol/schemas/data/backups/mesh-restore.ts';
export interface MeshRestoreApi {
  restoreStatus(): RestoreStatus;
  /** @throws ShoalError not-found unless the mesh was restored from an off-site backup */
  restoreReport(signal: AbortSignal): Promise<RestoreReport>;
}
