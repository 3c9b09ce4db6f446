import Type from 'typebox';
import { field, secret } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { AppName, HostIdSchema, Name } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';

/** Matches the URL of a log collector: syslog over TCP or TLS, or HTTP(S) without credentials. */
export const COLLECTOR_URL_PATTERN = '^(syslog\\+(tcp|tls)://[^/?#@\\s]+|https?://[^#@\\s]+)$';

export const logForwardLimits = {
  /** Log forwards in one mesh. */
  forwards: 32,
  /** Unsent lines of one log forward on the disk of one host. Above this size, the oldest lines are dropped. */
  spoolBytes: 64 * 1024 * 1024,
} as const;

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

const states = {
  dropped: ['bad', 'lines dropped'],
  behind: ['warn', 'lagging'],
  unknown: ['warn', 'unknown'],
  connected: ['ok', 'connected'],
  idle: ['idle', 'idle'],
} as const;
const overTls = { url: /^(https|syslog\+tls):/ };

const total = (hosts: readonly LogForwardState[], of: 'sentLines' | 'droppedLines' | 'waitingBytes'): number =>
  hosts.reduce((sum, host) => sum + host[of], 0);

export const logForwards = resource('log-forward', {
  noun: 'log forward',
  purpose:
    'Sends container logs to an external collector over syslog or HTTP. Each host forwards the lines that are written from now on, and queues up to 64 MiB of them on disk.',
  deletion: 'Lines that have not been sent yet are discarded.',
  collection: { command: 'mesh log-forward', max: { mesh: logForwardLimits.forwards } },
  examples: ['shoal mesh log-forward set central --to syslog+tls://logs.example.com:6514'],
  fields: {
    url: field(Type.String({ pattern: COLLECTOR_URL_PATTERN, maxLength: 1_024 }), {
      label: 'Destination',
      help: 'syslog+tls://HOST:6514, syslog+tcp://HOST:514, or an http(s) URL that receives JSON lines.',
      flag: 'to',
      isPrivate: true,
      isRequired: true,
      example: 'https://logs.example.com/shoal',
    }),
    stack: field(Name, { label: 'Stack', help: 'Forwards only the logs of this stack.', example: 'shop' }),
    app: field(AppName, {
      label: 'App',
      help: 'Forwards only the logs of this app of the stack.',
      when: { stack: true },
      example: 'web',
    }),
    headerName: field(Type.String({ pattern: '^[A-Za-z0-9!#$%&*+.^_|~-]{1,64}$', maxLength: 64 }), {
      label: 'HTTP header',
      help: 'A header that carries a secret, such as Authorization.',
      when: { url: /^https?:/ },
      example: 'Authorization',
    }),
    headerValue: secret(
      field(Type.String({ minLength: 1, maxLength: 4_096, pattern: '^[\\x20-\\x7e]+$' }), {
        label: 'Header value',
        flag: 'header',
        isRequired: true,
        when: { headerName: true },
        example: 'Bearer TOKEN',
      }),
      { sentTo: ['url'] },
    ),
    isVerified: field(Type.Boolean(), {
      label: 'Verify the TLS certificate',
      isRare: true,
      flag: 'verify',
      default: true,
      when: overTls,
    }),
    caPem: field(Type.String({ pattern: '^\\s*-----BEGIN CERTIFICATE-----[\\s\\S]*$', maxLength: 65_536 }), {
      label: 'CA certificate',
      isRare: true,
      help: "In PEM format. It is trusted in addition to the hosts' CAs.",
      isMultiline: true,
      when: overTls,
    }),
  },
  status: {
    hosts: Type.Array(LogForwardState),
    missing: Type.Array(Type.Object({ hostId: HostIdSchema, hostName: Name, code: Type.String({ maxLength: 64 }) }), {
      description: 'The hosts that did not respond within 1.5 s.',
    }),
  },
  computed: {
    state: {
      label: 'State',
      states,
      value: ({ hosts, missing }) =>
        Object.keys(states).find((worst) =>
          worst === 'unknown' ? missing.length > 0 : hosts.some(({ state }) => state === worst),
        ),
    },
    sent: { label: 'Sent', value: ({ hosts }) => total(hosts, 'sentLines') },
    dropped: { label: 'Dropped', value: ({ hosts }) => total(hosts, 'droppedLines') },
    queued: { label: 'Queued', isBytes: true, value: ({ hosts }) => total(hosts, 'waitingBytes') },
  },
  columns: ['url', 'stack', 'app', 'state', 'sent', 'dropped', 'queued'],
  tables: {
    hosts: {
      label: 'Status by host',
      columns: [
        { label: 'Host', value: ({ hostName }) => hostName },
        { label: 'State', states, value: ({ state }) => state },
        { label: 'Sent', value: ({ sentLines }) => sentLines },
        { label: 'Dropped', value: ({ droppedLines }) => droppedLines },
        { label: 'Queued', isBytes: true, value: ({ waitingBytes }) => waitingBytes },
        { label: 'Error', value: (host) => host },
      ],
    },
    missing: {
      label: 'Hosts that did not respond, and keep their unsent lines',
      columns: [
        { label: 'Host', value: ({ hostName }) => hostName },
        { label: 'Error', value: ({ code }) => code },
      ],
    },
  },
});

export type LogForwardRecord = TypeOf<typeof logForwards, 'record'>;
export type LogForwardSummary = TypeOf<typeof logForwards, 'summary'>;
export type LogForward = TypeOf<typeof logForwards, 'item'>;
