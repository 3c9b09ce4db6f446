/** English templates for the messages of `agent/catalog`. */
export const catalog = {
  'catalog.command-refused': 'refused: {command}: {reason}',
} as const;
