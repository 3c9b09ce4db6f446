import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type {
  Backup,
  BackupHostCheck,
  BackupStatus,
  BackupTarget,
  BackupTargetRequest,
} from '../../../../protocol/schemas/data/offsite-backup.ts';

export interface OffsiteApi {
  readonly offsite: {
    targets(): BackupTarget[];
    /** Tests a target from this host, and creates its repository if there is none. Returns the command that stores it. */
    prepareTarget(
      name: string,
      request: BackupTargetRequest,
      signal: AbortSignal,
    ): Promise<{ command: CommandOf<'backup-target.put'>; isNewRepository: boolean }>;
    /** Returns the hosts that cannot use a target. Without one, it returns those that lack restic. */
    checkHosts(target: string | undefined, signal: AbortSignal): Promise<BackupHostCheck>;
    scanHostKey(address: string, signal: AbortSignal): Promise<string>;
    status(): BackupStatus;
    /** Lists backups, newest first. `mayRead` limits them to the volumes of some stacks. */
    backups(filter: { readonly id?: string }, mayRead?: (stack: string) => boolean): Backup[];
  };
}
