import Type from 'typebox';
import { SLEEP_AFTER_MS } from '../../sleep.ts';
import { Timestamp } from '../foundation/common.ts';

const range = { minimum: SLEEP_AFTER_MS.min, maximum: SLEEP_AFTER_MS.max };

export const storedSleepAfterMs = Type.Optional(Type.Integer(range));

export const sleepAfterMsChange = Type.Optional(
  Type.Union([Type.Integer(range), Type.Literal(0)], {
    description: 'Remove the containers after this time without HTTP requests, until the next one. 0 turns that off.',
  }),
);

export const sleepState = Type.Optional(
  Type.Object(
    {
      phase: Type.Union([Type.Literal('closing'), Type.Literal('asleep'), Type.Literal('waking')]),
      since: Timestamp,
      /** The ports that a waking container must open. They are copied from the routes, which a worker does not have. */
      ports: Type.Optional(Type.Array(Type.Integer({ minimum: 1, maximum: 65_535 }), { maxItems: 1_024 })),
    },
    {
      description:
        'Absent while the app is awake. `closing`: the proxies hold new requests, and the containers still run. ' +
        '`asleep`: it has no containers, and keeps its `replicas`. `waking`: its containers are starting.',
    },
  ),
);
