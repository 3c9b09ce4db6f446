import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { UpgradeRequest } from '../../../protocol/schemas/fleet/release.ts';
import type { ReleaseStore } from './release-store.ts';

/** What routes use of the releases module. */
export interface ReleasesApi {
  readonly releases: Pick<ReleaseStore, 'uploaded' | 'add' | 'pinnedKey' | 'verify'>;
  /** Checks every host, and returns the command that starts the upgrade. @throws ShoalError with the reason for a refusal */
  planMeshUpgrade(request: UpgradeRequest): Promise<CommandOf<'mesh-upgrade.start'>>;
}
