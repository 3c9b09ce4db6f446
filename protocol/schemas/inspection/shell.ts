import Type from 'typebox';
import { limits } from '../../limits.ts';
import { ContainerIdSchema, containerChoice, HostIdSchema, Name, Timestamp } from '../foundation/common.ts';

const Size = Type.Integer({ minimum: 1, maximum: 1_000 });
export const ShellIdSchema = Type.String({ pattern: '^sh_[0-9A-HJKMNP-TV-Z]{26}$', maxLength: 64 });

/** The body of `POST /v1/containers/:container/shells`. */
export const ShellRequest = Type.Object(
  {
    container: containerChoice('Default: main.'),
    /** Default: bash if the container has it, otherwise sh. */
    command: Type.Optional(
      Type.Array(Type.String({ maxLength: 4_096 }), { minItems: 1, maxItems: limits.commandArgs }),
    ),
    /** `name`, `uid` or `uid:gid`. Default: the container's user. */
    user: Type.Optional(Type.String({ pattern: '^[a-zA-Z0-9_][a-zA-Z0-9_.:-]{0,63}$' })),
    /** Whether to allocate a terminal. Without one, stdout and stderr are separate pipes. */
    tty: Type.Optional(Type.Boolean({ default: true })),
    cols: Type.Optional(Size),
    rows: Type.Optional(Size),
  },
  { $id: 'ShellRequest', additionalProperties: false },
);
export type ShellRequest = Type.Static<typeof ShellRequest>;

/** An id that a client chooses and sends again when it reconnects to a session. */
export const ShellClient = Type.String({ pattern: '^[A-Za-z0-9_-]{8,64}$', maxLength: 64 });

/** A shell session. It runs on the container's host, and viewers can attach and detach. */
export const ShellSession = Type.Object(
  {
    id: ShellIdSchema,
    containerId: ContainerIdSchema,
    container: Type.String(),
    hostId: HostIdSchema,
    hostName: Name,
    command: Type.Array(Type.String()),
    user: Type.Optional(Type.String()),
    tty: Type.Boolean(),
    openedAt: Timestamp,
    openedBy: Type.String({ maxLength: 128 }),
    viewers: Type.Integer({ minimum: 0 }),
    state: Type.Union([Type.Literal('open'), Type.Literal('ended')]),
    exitCode: Type.Optional(Type.Integer()),
  },
  { $id: 'ShellSession' },
);
export type ShellSession = Type.Static<typeof ShellSession>;

/**
 * A single-use ticket to attach to a session through any member. Open a WebSocket to the path in `url` within 30 s. To reconnect
 * and replay missed output, request another ticket and append `&offset=N`, where N is the first output byte not yet seen.
 */
export const ShellTicket = Type.Object(
  {
    sessionId: ShellIdSchema,
    ticket: Type.String({ maxLength: 64 }),
    /** The path and query of the WebSocket. */
    url: Type.String(),
    expiresAt: Timestamp,
  },
  { $id: 'ShellTicket' },
);
export type ShellTicket = Type.Static<typeof ShellTicket>;
