import Type from 'typebox';
import { AppName, HostIdSchema, Name, Timestamp } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';

export const silenceLimits = { perTeam: 100, durationMs: 30 * 86_400_000 } as const;

export const SilenceId = Type.String({ pattern: '^sl_[0-9A-Z]{26}$' });
const team = Type.Optional(
  Type.String({ ...Name, description: 'The team that owns the silence, and to whose alerts it is limited.' }),
);
const scope = {
  team,
  stack: Type.Optional(Type.String({ ...Name, description: 'Only the alerts of this stack.' })),
  app: Type.Optional(Type.String({ ...AppName, description: 'Only the alerts of this app. Requires `stack`.' })),
  alertKind: Type.Optional(
    Type.String({ pattern: '^[a-z]+\\.[a-z-]+$', maxLength: 64, description: 'Only this kind, such as `app.down`.' }),
  ),
  reason: Type.String({ minLength: 1, maxLength: 256 }),
};
const host = Type.Optional(Type.Object({ id: HostIdSchema, name: Name }));
const durationMs = Type.Integer({ minimum: 1_000, maximum: silenceLimits.durationMs });
const fields = {
  id: SilenceId,
  ...scope,
  host,
  createdBy: Type.String({ maxLength: 256 }),
  createdAt: Timestamp,
  expiresAt: Timestamp,
};

export const Silence = Type.Object(fields, { $id: 'Silence' });
export type Silence = Type.Static<typeof Silence>;

/** An agent that does not know silences would send what they withhold. */
export const SilenceRecord = Type.Object(fields);

export const NewSilence = requestBody(
  'NewSilence',
  {
    ...scope,
    host: Type.Optional(
      Type.String({ minLength: 1, maxLength: 128, description: 'Only the alerts of this host, by name or id.' }),
    ),
    durationMs,
  },
  'An alert must match every field that is present. Without any, all alerts are silenced.',
);

export const silenceCommands = [
  command('silence.create', { ...scope, host, durationMs }),
  command('silence.delete', { silence: SilenceId, team }),
] as const;
