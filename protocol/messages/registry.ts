/** English templates for the messages of the registry, the blob store and blob transfer in `agent/images`. */
export const registry = {} as const;
