import type { BackupTargetRecord, BackupTargetValues } from '../../../../protocol/schemas/data/backup-target.ts';
import type { BackupProbe } from '../../../../protocol/schemas/data/backups/maintenance.ts';

export interface TargetsApi {
  readonly targets: {
    /** Tests a target from this host, and creates its repository if there is none. @throws ShoalError */
    open(
      target: BackupTargetValues,
      isNew: boolean,
      signal: AbortSignal,
    ): Promise<Pick<BackupTargetRecord, 'repositoryId' | 'isNewRepository'>>;
    /** Returns the hosts that cannot use a target. Without one, it returns those that lack restic. */
    checkHosts(target: string | undefined, signal: AbortSignal): Promise<BackupProbe>;
    scanHostKey(address: string, signal: AbortSignal): Promise<string>;
  };
}
