import type { AuditEntry } from '../../../../protocol/schemas/foundation/audit.ts';
import type { Search } from '../../../../protocol/schemas/foundation/audit-calls.ts';
import { compareText } from '../../lib/core/order.ts';

/** Returns a text that identifies an entry and sorts by time. It starts with the time in milliseconds. */
export const cursorOf = ({ at, sequence, hash }: AuditEntry): string =>
  `${String(Date.parse(at)).padStart(14, '0')}-${String(sequence).padStart(12, '0')}-${hash.slice(0, 16)}`;

export function matches(entry: AuditEntry, search: Search): boolean {
  const { host, team, text, sinceMs = 0, untilMs = Number.POSITIVE_INFINITY, cursor, readableTeams } = search;
  const { at, actor, source, action, target, code, details = [], teams = [] } = entry;
  const atMs = Date.parse(at);
  return (
    (['actor', 'action', 'source', 'result'] as const).every(
      (key) => search[key] === undefined || search[key] === entry[key],
    ) &&
    (host === undefined || host === entry.hostId || host === entry.hostName) &&
    (team === undefined || teams.includes(team)) &&
    (readableTeams?.some(({ name, createdAt }) => teams.includes(name) && at >= createdAt) ?? true) &&
    atMs >= sinceMs &&
    atMs < untilMs &&
    (cursor === undefined || cursorOf(entry) < cursor) &&
    (text === undefined ||
      [actor, source, action, target, code, ...details].join(' ').toLowerCase().includes(text.toLowerCase()))
  );
}

/** Returns the newest entries first, without the duplicates that come from copies. */
export const newest = (entries: readonly AuditEntry[], limit: number): AuditEntry[] =>
  [...new Map(entries.map((entry) => [cursorOf(entry), entry]))]
    .sort(([a], [b]) => compareText(b, a))
    .slice(0, limit)
    .map(([, entry]) => entry);
