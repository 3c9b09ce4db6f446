/** A machine at a provider. `name` is the one that it was created with. */
export interface ProviderMachine {
  readonly id: string;
  readonly name: string;
}

/** What every run of a driver gets. */
export interface DriverAccess {
  readonly driver: string;
  readonly settings: Readonly<Record<string, string>>;
  readonly credentials: Readonly<Record<string, string>>;
  /** A new machine gets these tags, and only machines with all of them are listed. */
  readonly tags: Readonly<Record<string, string>>;
}

/**
 * Creates, lists and deletes machines. Every method throws a ShoalError if it cannot confirm its result.
 * The code is `not-found` if this host lacks the driver or the provider's program.
 */
export interface PoolDriver {
  list(access: DriverAccess): Promise<readonly ProviderMachine[]>;
  /** Returns the id of the new machine. After an error, it may exist all the same. */
  create(access: DriverAccess, name: string, userData: string): Promise<string>;
  delete(access: DriverAccess, id: string): Promise<void>;
}
