import Type from 'typebox';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import type { Holder } from '../../foundation/access/credentials.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall, QUERY_MS } from '../../foundation/mesh/define-call.ts';

type IsRevoked = (holder: Holder, stack: string) => boolean;

const text = Type.String({ maxLength: 128 });
const checkCall = defineCall('shell.check', {
  request: Type.Object({ id: text, revision: Type.Optional(text), stack: Name }),
  response: Type.Boolean(),
  timeoutMs: QUERY_MS,
});

const REMEMBERED_MAX = 1_024;

/**
 * Returns the check for revoked shell users. A worker knows no tokens, so it asks an uplink, and has the result at its next sweep.
 *
 * @param isRevoked the check against a full catalog
 */
export function revocationChecks(calls: Calls, view: MeshView, isRevoked: IsRevoked): IsRevoked {
  calls.serve(checkCall, ({ stack, ...holder }) => isRevoked(holder, stack), {
    allowWorker: ({ stack }, from) => view.hasRun(from, { stack }),
  });
  const revoked = new Set<string>();
  const asking = new Set<string>();
  return (holder, stack) => {
    if (view.abilitiesOf(calls.hostId).hasCatalog) return isRevoked(holder, stack);
    const key = JSON.stringify([holder.id, holder.revision, stack]);
    const [uplink] = view.uplinksOf(calls.hostId);
    if (uplink !== undefined && !asking.has(key)) {
      asking.add(key);
      const request = { id: holder.id, stack, ...(holder.revision && { revision: holder.revision }) };
      void calls.tryCall(uplink, checkCall, request).then((result) => {
        asking.delete(key);
        if (result === true) revoked.add(key);
        else if (result === false) revoked.delete(key);
        dropOldest(revoked, REMEMBERED_MAX);
      });
    }
    return revoked.has(key);
  };
}
