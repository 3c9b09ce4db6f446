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
