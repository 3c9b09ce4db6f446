/** What other modules use of the standbys module. */
export interface StandbysApi {
  readonly standbys: {
    /** Lists the standbys that are stale, or that have a problem and no finished copy. One volume stands for each set. */
    problems(): readonly { readonly group: string; readonly volume: string; readonly detail: string }[];
  };
}
