import Type from 'typebox';
import { AppName, EncryptedSecret, HostIdSchema, Name, Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';
import { command, NULLABLE_UPDATE, orNull, requestBody } from '../foundation/request.ts';

/** Matches the URL of a log collector: syslog over TCP or TLS, or HTTP(S) without credentials. */
export const COLLECTOR_URL_PATTERN = '^(syslog\\+(tcp|tls)://[^/?#@\\s]+|https?://[^#@\\s]+)$';

export const logForwardLimits = {
  /** Log forwards in one mesh. */
  forwards: 32,
  /** Unsent lines of one log forward on the disk of one host. Above this size, the oldest lines are dropped. */
  spoolBytes: 64 * 1024 * 1024,
} as const;

/** The collector's URL. `syslog+tcp://` and `syslog+tls://` use RFC 5424. `http://` and `https://` POST JSON lines. */
const ForwardUrl = Type.String({
  pattern: COLLECTOR_URL_PATTERN,
  maxLength: 1_024,
  description: 'syslog+tcp://HOST:PORT, syslog+tls://HOST:PORT, http://… or https://…',
});
const HeaderName = Type.String({ pattern: '^[A-Za-z0-9!#$%&*+.^_|~-]{1,64}$', maxLength: 64 });
/** PEM certificates to trust in addition to the host's own CA certificates. */
const CaPem = Type.String({ pattern: '^\\s*-----BEGIN CERTIFICATE-----[\\s\\S]*$', maxLength: 65_536 });

/** Selects the logs to forward: those of one app, of one stack, or (if empty) of all containers. */
export const ForwardScope = Type.Object(
  { stack: Type.Optional(Name), app: Type.Optional(AppName) },
  { additionalProperties: false },
);
export type ForwardScope = Type.Static<typeof ForwardScope>;

const publicFields = {
  name: Name,
  url: ForwardUrl,
  scope: ForwardScope,
  /** HTTP only: the name of a header that carries a secret, such as `Authorization`. */
  headerName: Type.Optional(HeaderName),
  caPem: Type.Optional(CaPem),
  /** Whether to verify the collector's TLS certificate. */
  verify: Type.Boolean(),
  updatedAt: Timestamp,
  updatedBy: Type.String({ maxLength: 128 }),
};

/** A log forward as stored in the catalog. The header's value is encrypted with the mesh key. */
export const LogForwardRecord = Type.Object(
  { ...publicFields, sealedHeader: Type.Optional(EncryptedSecret) },
  { $id: 'LogForwardRecord' },
);
export type LogForwardRecord = Type.Static<typeof LogForwardRecord>;

/** The progress of a log forward on one host. The counters restart when the agent restarts. */
export const LogForwardState = Type.Object(
  {
    hostId: HostIdSchema,
    hostName: Name,
    /**
     * `connected`: the collector is accepting lines. `idle`: nothing has been sent yet. `behind`: lines are waiting to be sent.
     * `dropped`: lines were lost in the last ten minutes.
     */
    state: Type.Union([
      Type.Literal('connected'),
      Type.Literal('idle'),
      Type.Literal('behind'),
      Type.Literal('dropped'),
    ]),
    sentLines: Type.Integer({ minimum: 0 }),
    droppedLines: Type.Integer({ minimum: 0 }),
    /** The size of the unsent lines on the host's disk. */
    waitingBytes: Type.Integer({ minimum: 0 }),
    /** The error of the last attempt. Empty if it succeeded. */
    detail: Type.String({ maxLength: 1_024 }),
    codedDetail,
  },
  { $id: 'LogForwardState' },
);
export type LogForwardState = Type.Static<typeof LogForwardState>;

/** A log forward as returned by the API, with its progress on each host. */
export const LogForward = Type.Object(
  {
    ...publicFields,
    hasSecret: Type.Boolean(),
    hosts: Type.Array(LogForwardState),
    /** The hosts that did not respond. They keep their unsent lines. */
    missing: Type.Array(Type.Object({ hostId: HostIdSchema, hostName: Name, code: Type.String({ maxLength: 64 }) })),
  },
  { $id: 'LogForward' },
);
export type LogForward = Type.Static<typeof LogForward>;

export const LogForwardChange = requestBody(
  'LogForwardChange',
  {
    url: Type.Optional(ForwardUrl),
    scope: Type.Optional(ForwardScope),
    headerName: Type.Optional(orNull(HeaderName)),
    headerValue: Type.Optional(orNull(Type.String({ minLength: 1, maxLength: 4_096, pattern: '^[\\x20-\\x7e]+$' }))),
    caPem: Type.Optional(orNull(CaPem)),
    verify: Type.Optional(
      Type.Boolean({ description: "Whether to verify the collector's TLS certificate. Default: true." }),
    ),
  },
  `${NULLABLE_UPDATE} A new log forward requires \`url\`. Without \`scope\`, it forwards all logs.`,
);

const { headerValue: _plaintext, ...forwardChange } = LogForwardChange.properties;

export const logForwardCommands = [
  command('log-forward.put', { forward: Name, ...forwardChange, sealedHeader: Type.Optional(orNull(EncryptedSecret)) }),
  command('log-forward.delete', { forward: Name }),
] as const;
