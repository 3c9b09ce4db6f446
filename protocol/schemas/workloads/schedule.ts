import Type from 'typebox';

export const CronExpression = Type.String({
  minLength: 1,
  maxLength: 256,
  description: 'Five fields (minute, hour, day of month, month, day of week), or a nickname such as `@daily`.',
});

export const TimeZone = Type.String({
  minLength: 1,
  maxLength: 64,
  description: 'An IANA time zone such as `Europe/Berlin`. Default: UTC.',
});

/** When something recurs. The schema limits only the size: call `checkSchedule` before storing one. */
export const Schedule = Type.Object(
  { expression: CronExpression, timeZone: Type.Optional(TimeZone) },
  { additionalProperties: false },
);
export type Schedule = Type.Static<typeof Schedule>;
