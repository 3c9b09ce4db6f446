import Type from 'typebox';
import { severities } from '../../health/problem-kinds.ts';
import { AppName, HostIdSchema, Name, Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';

const fields = {
  id: Type.String({ description: 'The same on every member, for as long as the problem lasts.' }),
  kind: Type.String({ description: 'For example `disk.full` or `app.down`.' }),
  severity: Type.Enum(severities, { description: 'That of its worst effect, if higher. `info` causes no alert.' }),
  subject: Type.String({ description: 'The name of what has the problem, such as `shop/web`, `h2` or `mesh`.' }),
  stack: Type.Optional(Name),
  app: Type.Optional(AppName),
  hostId: Type.Optional(HostIdSchema),
  hostName: Type.Optional(Type.String()),
  operationId: Type.Optional(Type.String()),
  since: Timestamp,
  detail: Type.String(),
  codedDetail,
  evidence: Type.Optional(
    Type.Object(
      { detail: Type.String(), codedDetail },
      { description: 'The error and the last output. Secrets are masked, and a guest gets no free text.' },
    ),
  ),
  next: Type.String({ description: 'The command that solves it, or shows more.' }),
  silencedUntil: Type.Optional(Type.String({ description: 'Present while silences cover it and its effects.' })),
};

/** An entry of the mesh's list of problems. `Problem` is the error of one request or operation. */
export const HealthProblem = Type.Object(
  { ...fields, effects: Type.Array(Type.Object(fields), { description: 'The problems that this one causes.' }) },
  { $id: 'HealthProblem' },
);
export type HealthProblem = Type.Static<typeof HealthProblem>;
