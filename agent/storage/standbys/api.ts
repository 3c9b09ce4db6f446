import type { HostId } from '../../../protocol/ids.ts';

/** What other modules use of the standbys module. */
export interface StandbysApi {
  readonly standbys: {
    /** Lists the standbys with a problem, other than a failed update of one that is still current. One volume stands for each set. */
    problems(): readonly {
      readonly stack: string;
      readonly volume: string;
      /** The hosts of the current copy and of the standby. */
      readonly hostIds: readonly HostId[];
      readonly isCurrent: boolean;
      readonly detail: string;
    }[];
  };
}
