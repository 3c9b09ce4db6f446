import Type from 'typebox';
import { field, secret } from '../../resources/fields.ts';
import { resource } from '../../resources/resource.ts';

/** A plain address, without a display name, quotes or a list, so that it is always exactly one recipient. */
export const MailAddress = Type.String({
  pattern: "^[A-Za-z0-9_][A-Za-z0-9_.+='-]*@[A-Za-z0-9][A-Za-z0-9.-]*$",
  maxLength: 254,
  examples: ['ops@example.com'],
});

/** The URL of a webhook or a monitor. The agent parses it, and its errors do not quote it. */
export const SecretUrl = Type.String({ maxLength: 2_048 });

const SMTP_PORTS = { starttls: 587, tls: 465, none: 25 };

export const smtp = resource('smtp', {
  noun: 'SMTP server',
  purpose: 'Sends the e-mails of notification channels and invitations.',
  deletion: 'All e-mail channels fail until you set another SMTP server.',
  examples: ['shoal setting set smtp --host smtp.example.com --from shoal@example.com --username shoal'],
  fields: {
    host: field(Type.String({ pattern: '^[A-Za-z0-9:][A-Za-z0-9.:_-]*$', maxLength: 253 }), {
      label: 'Host',
      isRequired: true,
      example: 'smtp.example.com',
    }),
    security: field(Type.Enum(['starttls', 'tls', 'none']), {
      label: 'Encryption',
      default: 'starttls',
      labels: { starttls: 'STARTTLS', tls: 'TLS', none: 'None' },
    }),
    port: field(Type.Integer({ minimum: 1, maximum: 65_535 }), {
      label: 'Port',
      help: 'It follows from the encryption: 587, 465 or 25.',
      default: SMTP_PORTS.starttls,
    }),
    from: field(MailAddress, { label: 'Sender address', isRequired: true, example: 'shoal@example.com' }),
    username: field(Type.String({ pattern: '^[ -~]+$', maxLength: 256 }), {
      label: 'User name',
      help: 'Leave it out if the server needs no login.',
      example: 'shoal',
    }),
    password: secret(
      field(Type.String({ minLength: 1, maxLength: 1_024 }), {
        label: 'Password',
        isRequired: true,
        when: { username: true },
        example: 'SMTP_PASSWORD',
      }),
      { sentTo: ['host'] },
    ),
    isClearTextLoginAllowed: field(Type.Boolean(), {
      label: 'Send the password in clear text',
      flag: 'allow-clear-text-login',
      when: { security: ['none'], username: true },
    }),
    caPem: field(Type.String({ maxLength: 16_384 }), {
      label: 'Private CA',
      isRare: true,
      help: 'Its certificate in PEM format.',
      isMultiline: true,
      when: { security: ['starttls', 'tls'] },
    }),
  },
  infer: ({ security, port }) => ({
    ...(security !== undefined && { port: SMTP_PORTS[security] }),
    ...(port === SMTP_PORTS.tls && { security: 'tls' as const }),
  }),
  columns: ['host', 'port', 'security'],
  actions: {
    test: {
      label: 'Send test',
      help: 'Send a test e-mail.',
      done: 'test e-mail accepted',
      fields: { to: field(MailAddress, { label: 'Send to', isRequired: true, example: 'ops@example.com' }) },
    },
  },
});

export const heartbeat = resource('heartbeat', {
  noun: 'heartbeat',
  purpose:
    'Lets an outside monitor notice the loss of the whole mesh. A mesh that is down cannot send alerts, so it requests the URL of a monitor such as Healthchecks.io or Uptime Kuma at each interval.',
  deletion: 'The monitor will report the mesh as down, unless you pause it.',
  examples: ['shoal setting set heartbeat --url-file monitor-url.txt'],
  fields: {
    url: secret(
      field(SecretUrl, { label: "Monitor's URL", isRequired: true, example: 'https://monitor.example.com/ID' }),
    ),
    intervalMs: field(Type.Integer({ minimum: 10_000, maximum: 3_600_000 }), {
      label: 'Interval',
      help: 'From 10 seconds to 1 hour. Give the monitor a grace period of at least 2 minutes.',
      default: 60_000,
    }),
  },
  derived: { host: Type.String({ maxLength: 2_048, description: "The host of the monitor's URL." }) },
  computed: { host: { label: 'Host', value: ({ host }) => host } },
  columns: ['host', 'intervalMs'],
  actions: { test: { label: 'Send test', help: 'Send one heartbeat now.', done: 'accepted by the monitor' } },
});
