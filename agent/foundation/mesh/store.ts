/** One operation in a write batch. Values are opaque bytes. */
export type StoreOp =
  | { readonly type: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: string };

/** An ordered key-value store on the host's disk. Keys are compared as UTF-8 bytes. */
export interface Store {
  get(key: string): Promise<Uint8Array | undefined>;
  /** Reads a value and blocks until it is there. @throws ShoalError if the store is closed, reopening or damaged */
  getSync(key: string): Uint8Array | undefined;
  /** Iterates in key order over the entries whose key starts with `prefix`. `afterKey`, which has that prefix, resumes after a key. */
  entries(prefix: string, afterKey?: string): AsyncIterable<readonly [key: string, value: Uint8Array]>;
  /**
   * Applies a batch atomically and resolves once it is synced to disk. A later write may succeed after a failed one.
   *
   * @throws ShoalError not-stored if the disk is full or broken, not-ready after `close`
   */
  write(ops: readonly StoreOp[]): Promise<void>;
  /** Rewrites the files that hold keys with this prefix, so that deleted and replaced values are gone from them. */
  compact?(prefix: string): Promise<void>;
  close(): Promise<void>;
}
