import Type from 'typebox';
import { Timestamp } from './common.ts';
import { CodedMessage } from './message.ts';

/** The severities of events, lowest first. */
export const eventSeverities = ['info', 'warning', 'error'] as const;
export type EventSeverity = (typeof eventSeverities)[number];

/** One entry in the event timeline. */
export const Event = Type.Object(
  {
    id: Type.String({ maxLength: 64 }),
    at: Timestamp,
    /** `noun.verb`, for example `container.exited`, `host.dead`, `app.deployed`. */
    kind: Type.String({ maxLength: 64 }),
    /** Derived from the kind when the API returns the event. It is not stored. */
    severity: Type.Optional(Type.Enum(eventSeverities)),
    /** The English text for users. */
    message: Type.String({ maxLength: 2_048 }),
    codedMessage: Type.Optional(CodedMessage),
    /** The host that recorded the event. */
    source: Type.String({ maxLength: 128 }),
    actor: Type.Optional(Type.String({ maxLength: 128 })),
    host: Type.Optional(Type.String({ maxLength: 128 })),
    stack: Type.Optional(Type.String({ maxLength: 63 })),
    app: Type.Optional(Type.String({ maxLength: 63 })),
    container: Type.Optional(Type.String({ maxLength: 64 })),
    build: Type.Optional(Type.String({ maxLength: 64 })),
    operation: Type.Optional(Type.String({ maxLength: 64 })),
  },
  { $id: 'Event' },
);
export type Event = Type.Static<typeof Event>;
