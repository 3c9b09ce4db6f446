import Type from 'typebox';
import { detailOf } from './message.ts';

export const FAILURE_DETAIL_MAX = 1_024;

/** A key on which a controller of one host has failed for at least a minute. */
export const ControllerCheck = Type.Object({
  hostName: Type.String({ maxLength: 64 }),
  controller: Type.String({ maxLength: 64 }),
  ...detailOf(FAILURE_DETAIL_MAX).properties,
});
export type ControllerCheck = Type.Static<typeof ControllerCheck>;

/** How a key has ended an agent: it blocked the event loop, exhausted the memory, or threw where nothing catches. */
export const DeathCause = Type.Union([Type.Literal('loop'), Type.Literal('memory'), Type.Literal('exception')]);
export type DeathCause = Type.Static<typeof DeathCause>;

/** In one host record. */
export const SKIPPED_KEYS_MAX = 16;

/** A key that a controller skips, because it keeps ending the host's agent. Workers report these too, so none is free text. */
export const SkippedKey = Type.Object({
  controller: Type.String({ maxLength: 64, pattern: '^[a-z0-9-]+$' }),
  key: Type.String({ maxLength: 200, pattern: '^[\\w./:@*-]*$' }),
  cause: DeathCause,
  /** The stack that the key belongs to, whose team may see the problem. */
  stack: Type.Optional(Type.String({ maxLength: 200 })),
});
export type SkippedKey = Type.Static<typeof SkippedKey>;
