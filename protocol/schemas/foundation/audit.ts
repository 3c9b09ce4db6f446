import Type from 'typebox';
import { field } from '../../resources/fields.ts';
import { resource } from '../../resources/resource.ts';
import { HostIdSchema, Name, Timestamp } from './common.ts';
import { codedDetail } from './message.ts';

/** Longer texts in an entry are cut to this many characters. */
export const AUDIT_TEXT_MAX = 256;
export const AUDIT_DETAILS_MAX = 24;

const text = (description: string) => Type.String({ maxLength: AUDIT_TEXT_MAX, description });
export const AuditHash = Type.String({ pattern: '^[0-9a-f]{64}$' });
const AuditResult = Type.Union([Type.Literal('succeeded'), Type.Literal('denied'), Type.Literal('failed')]);

/** One line of the audit log. */
export const AuditEntry = Type.Object(
  {
    at: Timestamp,
    hostId: HostIdSchema,
    hostName: text('The host that served the request.'),
    actor: Type.Optional(text('The user or token. Absent if the client was not authenticated.')),
    source: Type.Optional(text("The client's IP address.")),
    action: text('An operation id of the API, `joinHost`, or a registry action such as `pushImage`.'),
    target: Type.Optional(text('The path of the request, an image or a host.')),
    result: AuditResult,
    code: Type.Optional(text('The error code.')),
    teams: Type.Optional(Type.Array(Name, { maxItems: 4, description: 'The teams whose admins can read the entry.' })),
    details: Type.Optional(
      Type.Array(text('`field=value`, or only `field` if the value could be a secret.'), {
        maxItems: AUDIT_DETAILS_MAX,
      }),
    ),
    count: Type.Optional(
      Type.Integer({ minimum: 1, description: 'Set on a summary: the number of further attempts in the last minute.' }),
    ),
    sequence: Type.Integer({ minimum: 1, maximum: 1e12 - 1 }),
    previousHash: AuditHash,
    hash: AuditHash,
  },
  { $id: 'AuditEntry' },
);
export type AuditEntry = Type.Static<typeof AuditEntry>;

const term = (description: string) =>
  Type.Optional(Type.String({ minLength: 1, maxLength: AUDIT_TEXT_MAX, description }));

/** The filters of a search, apart from its time range. */
export const auditFilters = {
  actor: term('A user or token.'),
  action: term('An action, such as `deploy`.'),
  host: term('The id or name of the host that served the request.'),
  source: term("The client's IP address."),
  team: Type.Optional(Name),
  result: Type.Optional(AuditResult),
  text: term('A case-insensitive substring of the actor, source, action, target, error code or details.'),
};

export const AuditMissingHosts = Type.Array(
  Type.Object({ hostId: HostIdSchema, hostName: Name, code: Type.String({ maxLength: 64 }) }),
  { description: 'The hosts that did not respond. Their entries are read from the copies on other hosts.' },
);

const AuditProblem = Type.Object({
  kind: Type.Union([Type.Literal('corrupt'), Type.Literal('truncated'), Type.Literal('diverged'), Type.Literal('gap')]),
  holder: Type.String({ description: 'The name of the host that stores the file.' }),
  file: Type.String(),
  line: Type.Integer(),
  detail: Type.String(),
  codedDetail,
});
export type AuditProblem = Type.Static<typeof AuditProblem>;

/** The result of checking the hash chains and comparing their copies. */
export const AuditVerification = Type.Object(
  {
    isIntact: Type.Boolean(),
    hosts: Type.Array(
      Type.Object({
        hostId: HostIdSchema,
        hostName: Type.String(),
        entries: Type.Integer(),
        copies: Type.Integer({ description: 'Every entry is on at least this many of the hosts that responded.' }),
        problems: Type.Array(AuditProblem),
      }),
    ),
    missing: AuditMissingHosts,
  },
  { $id: 'AuditVerification' },
);
export type AuditVerification = Type.Static<typeof AuditVerification>;

const DEFAULT_RETENTION_DAYS = 90;
export const RETENTION_DAYS_MAX = 3_650;

export const auditSettings = resource('audit', {
  noun: 'audit retention',
  purpose: 'Says how long the audit log keeps its entries.',
  deletion: 'Entries that are older than 90 days are permanently deleted.',
  isPublic: true,
  examples: ['shoal setting set audit --retention-days 365'],
  fields: {
    retentionDays: field(Type.Integer({ minimum: 1, maximum: RETENTION_DAYS_MAX }), {
      label: 'Days to keep entries',
      help: 'Every host permanently deletes older entries within an hour.',
      default: DEFAULT_RETENTION_DAYS,
    }),
  },
  lossOf: (before, { retentionDays = before.retentionDays }) =>
    (retentionDays ?? DEFAULT_RETENTION_DAYS) < before.retentionDays
      ? 'This permanently deletes the audit entries that are older.'
      : undefined,
  columns: ['retentionDays'],
});
