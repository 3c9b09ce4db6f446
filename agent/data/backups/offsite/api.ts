import type { LeftOut } from '../../../../protocol/schemas/data/backup-manifest.ts';
import type { BackupTargetRecord, BackupTargetValues } from '../../../../protocol/schemas/data/backup-target.ts';
import type { Backup, BackupHostCheck } from '../../../../protocol/schemas/data/offsite-backup.ts';

export interface OffsiteApi {
  readonly offsite: {
    /** Tests a target from this host, and creates its repository if there is none. @throws ShoalError */
    openTarget(
      target: BackupTargetValues,
      isNew: boolean,
      signal: AbortSignal,
    ): Promise<Pick<BackupTargetRecord, 'repositoryId' | 'isNewRepository'>>;
    /** Returns the hosts that cannot use a target. Without one, it returns those that lack restic. */
    checkHosts(target: string | undefined, signal: AbortSignal): Promise<BackupHostCheck>;
    scanHostKey(address: string, signal: AbortSignal): Promise<string>;
    /** Lists the data that backups leave out. */
    leftOut(): LeftOut[];
    /** Lists backups, newest first. `mayRead` limits them to the volumes of some stacks. */
    backups(filter: { readonly id?: string }, mayRead?: (stack: string) => boolean): Backup[];
  };
}
