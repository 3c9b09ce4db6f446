import Type from 'typebox';
import { severities } from '../../health/problem-kinds.ts';
import { AppName, HostIdSchema, Name, Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';

const Arguments = Type.Optional(Type.Record(Type.String(), Type.Unknown()));

/** Something that a user can do about a problem. */
export const ProblemAction = Type.Union([
  Type.Object(
    { operation: Type.String(), params: Arguments, query: Arguments, body: Arguments },
    { description: 'A request to this API, by the ID of its operation.' },
  ),
  Type.Object({ host: Type.String(), command: Type.String() }, { description: 'A command to run on a host.' }),
]);
export type ProblemAction = Type.Static<typeof ProblemAction>;

const sentence = (description: string) =>
  Type.Optional(Type.Object({ detail: Type.String(), codedDetail }, { description }));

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
  evidence: sentence('The error and the last output. Secrets are masked, and a guest gets no free text.'),
  outcome: sentence('What runs now, if the problem and its effects do not say that.'),
  advice: sentence('What to change, if `next` alone does not say that.'),
  next: Type.Union(ProblemAction.anyOf, { description: 'What solves it, or shows more. It never loses data.' }),
  lastResort: Type.Optional(
    Type.Object(
      { detail: Type.String(), codedDetail, action: ProblemAction },
      { description: 'A step that can lose data. `detail` says when it is needed, and what it discards.' },
    ),
  ),
  silencedUntil: Type.Optional(Type.String({ description: 'Present while silences cover it and its effects.' })),
};

/** An entry of the mesh's list of problems. `Problem` is the error of one request or operation. */
export const HealthProblem = Type.Object(
  { ...fields, effects: Type.Array(Type.Object(fields), { description: 'The problems that this one causes.' }) },
  { $id: 'HealthProblem' },
);
export type HealthProblem = Type.Static<typeof HealthProblem>;
