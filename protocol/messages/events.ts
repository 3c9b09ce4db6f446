/** English templates for the messages of `agent/events`. */
export const events = {
  'events.dropped': '{count} {count|event was|events were} dropped in one minute because of the rate limit',
} as const;
