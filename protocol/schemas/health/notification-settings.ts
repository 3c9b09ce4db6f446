import Type from 'typebox';
import { EncryptedSecret } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';

/** A plain address, without a display name, quotes or a list, so that it is always exactly one recipient. */
export const MailAddress = Type.String({
  pattern: "^[A-Za-z0-9_][A-Za-z0-9_.+='-]*@[A-Za-z0-9][A-Za-z0-9.-]*$",
  maxLength: 254,
  examples: ['ops@example.com'],
});

const Port = Type.Integer({ minimum: 1, maximum: 65_535 });
const Security = Type.Union([Type.Literal('starttls'), Type.Literal('tls'), Type.Literal('none')], {
  description: '`starttls` requires STARTTLS, `tls` is implicit TLS, and `none` sends everything in clear text.',
});
const smtp = {
  host: Type.String({ pattern: '^[A-Za-z0-9:][A-Za-z0-9.:_-]*$', maxLength: 253 }),
  port: Port,
  security: Security,
  from: MailAddress,
  username: Type.Optional(Type.String({ pattern: '^[ -~]+$', maxLength: 256 })),
  caPem: Type.Optional(Type.String({ maxLength: 16_384, description: 'The certificates of a private CA.' })),
};

export const SmtpSettings = Type.Object(smtp, { $id: 'SmtpSettings' });
export type SmtpSettings = Type.Static<typeof SmtpSettings>;
export const SmtpRecord = Type.Object({ ...smtp, encryptedPassword: Type.Optional(EncryptedSecret) });
export type SmtpRecord = Type.Static<typeof SmtpRecord>;

export const SmtpRequest = requestBody(
  'SmtpRequest',
  {
    ...smtp,
    port: Type.Optional(Port),
    security: Type.Optional(Security),
    password: Type.Optional(
      Type.String({ minLength: 1, maxLength: 1_024, description: 'It is stored encrypted and never returned.' }),
    ),
    isClearTextLoginAllowed: Type.Optional(Type.Boolean({ description: 'Allows a password with `security: none`.' })),
  },
  '`security` defaults to `tls` on port 465, and else to `starttls`. `port` defaults to 587, 465 or 25, by `security`.',
);
export type SmtpRequest = Type.Static<typeof SmtpRequest>;

export const TestMailRequest = requestBody('TestMailRequest', { to: MailAddress });

const IntervalMs = Type.Integer({ minimum: 10_000, maximum: 3_600_000 });
const heartbeat = {
  host: Type.String({ maxLength: 2_048, description: "The host of the monitor's URL." }),
  intervalMs: IntervalMs,
};

export const HeartbeatSettings = Type.Object(heartbeat, { $id: 'HeartbeatSettings' });
export const HeartbeatRecord = Type.Object({ ...heartbeat, encryptedUrl: EncryptedSecret });

export const HeartbeatRequest = requestBody(
  'HeartbeatRequest',
  {
    url: Type.String({ maxLength: 2_048, description: 'It is stored encrypted and never returned.' }),
    intervalMs: Type.Optional(IntervalMs),
  },
  '`intervalMs` defaults to one minute.',
);

export const NotificationSettings = Type.Object(
  { smtp: Type.Optional(Type.Object(smtp)), heartbeat: Type.Optional(Type.Object(heartbeat)) },
  { $id: 'NotificationSettings' },
);
export type NotificationSettings = Type.Static<typeof NotificationSettings>;

const newCommand = <K extends string, P extends Type.TProperties>(kind: K, properties: P) =>
  Type.Object(command(kind, properties).properties, { additionalProperties: false });

export const notificationSettingsCommands = [
  newCommand('smtp.set', SmtpRecord.properties),
  newCommand('smtp.delete', {}),
  newCommand('heartbeat.set', HeartbeatRecord.properties),
  newCommand('heartbeat.delete', {}),
] as const;
