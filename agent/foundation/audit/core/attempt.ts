import { AUDIT_DETAILS_MAX, AUDIT_TEXT_MAX, type AuditEntry } from '../../../../protocol/schemas/foundation/audit.ts';

/** What a client did or tried. The log adds the time, the host and the hashes. */
export interface Attempt {
  readonly actor?: string | undefined;
  readonly source?: string | undefined;
  readonly action: string;
  readonly target?: string | undefined;
  readonly result: AuditEntry['result'];
  readonly code?: string | undefined;
  readonly teams?: readonly string[] | undefined;
  readonly details?: readonly string[] | undefined;
  readonly count?: number;
}

/** After these errors a change may still have been applied. A client can cause some of them by disconnecting. */
const uncertainCodes: readonly string[] = ['timeout', 'interrupted', 'not-replicated', 'internal'];

/** Checks whether a user may have changed something. Such an attempt always gets its own entry. */
export const isAccepted = ({ actor, result, code = '' }: Attempt): boolean =>
  actor !== undefined && (result === 'succeeded' || uncertainCodes.includes(code));

const DETAILS_LENGTH_MAX = 1_024;

const clean = (text: string): string => text.slice(0, AUDIT_TEXT_MAX).replace(/\p{C}/gu, '?');

/** Limits the size of an attempt, and replaces control characters. */
export function sanitize({ actor, source, action, target, result, code, teams = [], details = [] }: Attempt): Attempt {
  let length = 0;
  const fitting = details
    .slice(0, AUDIT_DETAILS_MAX)
    .map(clean)
    .filter((detail) => {
      length += detail.length;
      return length <= DETAILS_LENGTH_MAX;
    });
  return {
    actor: actor && clean(actor),
    source: source && clean(source.replace(/^::ffff:/, '')),
    action: clean(action),
    target: target && clean(target),
    result,
    code: code && clean(code),
    teams: teams.length === 0 ? undefined : [...new Set(teams)].slice(0, 4),
    details: fitting.length === 0 ? undefined : fitting,
  };
}

/** The request fields whose text is never a secret. The text of any other field is left out. */
const plainFields: ReadonlySet<string> = new Set(
  [
    'id name user team role teamRole meshRole type owner scope kind privileges from to issuer domain domains',
    'stack cluster host hosts image mode signal backup volume place container protocol path schedule',
    'force volumes format',
  ].flatMap((names) => names.split(' ')),
);

/** Lists the fields of a validated request, with the values that cannot be secrets first. */
export function detailsOf(fields: Readonly<Record<string, unknown>>): string[] {
  const { spec, ...others } = fields;
  return [...Object.entries(others), ...Object.entries(Object(spec))]
    .map(([name, value]) => {
      // A command's arguments often contain passwords.
      if (name === 'command' && Array.isArray(value)) return `command=${String(value[0]).split(/[\s=]/)[0]}`;
      const isPlain = (item: unknown) =>
        typeof item === 'string' ? plainFields.has(name) : item === null || typeof item !== 'object';
      return [value].flat().every(isPlain) ? `${name}=${value}` : name;
    })
    .sort((a, b) => Number(b.includes('=')) - Number(a.includes('=')));
}
