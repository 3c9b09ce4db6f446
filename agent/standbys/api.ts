/** What other modules use of the standbys module. */
export interface StandbysApi {
  readonly standbys: {
    /** Lists the standbys with a problem, other than a failed update of one that is still current. One volume stands for each set. */
    problems(): readonly {
      readonly group: string;
      readonly volume: string;
      readonly isCurrent: boolean;
      readonly detail: string;
    }[];
  };
}
