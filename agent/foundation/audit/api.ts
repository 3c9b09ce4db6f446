import type { AuditEntry, AuditVerification } from '../../../protocol/schemas/foundation/audit.ts';
import type { Search } from '../../../protocol/schemas/foundation/audit-calls.ts';
import type { Actor } from '../catalog/core/permission.ts';
import type { MissingHost } from '../hosts/query-all-hosts.ts';
import type { Attempt } from './core/attempt.ts';

/** What routes use of the audit module. */
export interface AuditApi {
  readonly audit: {
    record(attempt: Attempt): void;
    /** Returns the newest matching entries that the actor may read, from all hosts. */
    search(
      search: Search,
      actor: Actor,
    ): Promise<{ readonly items: readonly AuditEntry[]; readonly missing: readonly MissingHost[] }>;
    verify(host: string | undefined, signal: AbortSignal): Promise<AuditVerification>;
  };
}
