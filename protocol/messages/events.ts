/** English templates for the messages of `agent/foundation/events`. */
export const events = {
  'events.dropped': '{count} {count|event was|events were} dropped in one minute because of the rate limit',
  'events.delayed': '{event} (happened at {at}, reported late)',
  'events.lost': '{count} {count|event was|events were} lost while this worker was cut off',
} as const;
