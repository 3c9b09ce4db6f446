/** A command that lists the resources of one kind, with their names in the first column. */
export interface Listing {
  /** The arguments after `shoal`, such as `host ls`. */
  readonly command: string;
  /** Collections in API paths, such as `hosts`. A "not found" error under one of them suggests this command. */
  readonly collections?: readonly string[];
  /** Names of positional arguments that shell completion fills in from this command's output. */
  readonly completes?: readonly string[];
}

/** Returns the listings of all commands. It has to load them all, so call it only to explain an error. */
export type LoadListings = () => Promise<readonly Listing[]>;
