import type { AuditApi } from '../../agent/foundation/audit/api.ts';
import { sanitize } from '../../agent/foundation/audit/core/attempt.ts';
import { FIRST_HASH } from '../../agent/foundation/audit/core/compare-copies.ts';
import { matches, newest } from '../../agent/foundation/audit/core/search.ts';
import { toLine } from '../../agent/foundation/audit/lines.ts';
import type { HostId } from '../../protocol/ids.ts';
import type { AuditEntry } from '../../protocol/schemas/foundation/audit.ts';

/** Creates the audit log of a fake platform, in memory. Only mesh admins find entries in it. */
export function fakeAudit(hostId: HostId, hostName: string): AuditApi['audit'] {
  const entries: AuditEntry[] = [];
  return {
    record(attempt) {
      const position = { sequence: entries.length + 1, previousHash: entries.at(-1)?.hash ?? FIRST_HASH };
      const { line } = toLine({ at: new Date().toISOString(), hostId, hostName, ...sanitize(attempt), ...position });
      entries.push(JSON.parse(line.toString()));
    },
    async search(search, { role }) {
      const found = entries.filter((entry) => role === 'admin' && matches(entry, search));
      return { items: newest(found, search.limit), missing: [] };
    },
    verify: async () => ({
      isIntact: true,
      hosts: [{ hostId, hostName, entries: entries.length, copies: 1, problems: [] }],
      missing: [],
    }),
  };
}
