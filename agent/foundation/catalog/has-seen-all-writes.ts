import Type from 'typebox';
import type { HostId } from '../../../protocol/ids.ts';
import type { Clock } from '../lib/clock.ts';
import { pause } from '../lib/pause.ts';
import type { Calls } from '../mesh/calls.ts';
import type { Hlc } from '../mesh/core/records/record.ts';
import { allLeafHashes, differingKeys, hasSeenWrite } from '../mesh/core/sync/seen-writes.ts';
import { defineCall } from '../mesh/define-call.ts';
import type { MeshServices } from '../mesh/index.ts';

/** How long gossip gets to deliver the writes that were under way during a comparison. A busy mesh always has some. */
const GOSSIP_MS = 250;

const Text = Type.String({ maxLength: 1_024 });
const KeyStamp = Type.Object({ key: Text, hlc: Type.Unsafe<Hlc>(Text) });

const compareCall = defineCall('catalog.compare', {
  request: Type.Object({ leafHashes: Type.Array(Text, { maxItems: 1_024 }) }),
  response: Type.Object({ keys: Type.Union([Type.Array(KeyStamp, { maxItems: 65_536 }), Type.Null()]) }),
  timeoutMs: 3_000,
});

interface SeenWritesDeps extends Pick<MeshServices, 'mesh'> {
  readonly calls: Calls;
  readonly clock: Clock;
  readonly membership: () => { memberIds(): readonly HostId[]; aliveIds(): readonly HostId[] };
}

/**
 * Asks every member for the state of its catalog, and returns whether this member has all that they had written by then.
 * A timer that deletes data calls it when it is due, then reads the catalog again, and acts at once. If it returns false, try later.
 *
 * Liveness cannot replace it. A member looks alive for some seconds after a cut, and again before its writes arrive after a heal.
 */
export type HasSeenAllWrites = (signal: AbortSignal) => Promise<boolean>;

/** Creates `hasSeenAllWrites`, and serves the call that it makes. It makes no call while a member is known to be down. */
export function createHasSeenAllWrites({ calls, mesh, clock, membership }: SeenWritesDeps): HasSeenAllWrites {
  calls.serve(compareCall, ({ leafHashes }) => ({ keys: differingKeys(mesh.state.catalog, leafHashes) }));
  const others = () =>
    membership()
      .memberIds()
      .filter((hostId) => hostId !== calls.hostId);

  return async (signal) => {
    if (!mesh.isCaughtUp() || membership().aliveIds().length < membership().memberIds().length) return false;
    const asked = others();
    const request = { leafHashes: allLeafHashes(mesh.state.catalog) };
    const responses = await Promise.all(asked.map((hostId) => calls.tryCall(hostId, compareCall, request, { signal })));
    if (responses.some((response) => !response?.keys)) return false;
    const writes = responses.flatMap((response) => response?.keys ?? []);
    const hasAll = () => writes.every((write) => hasSeenWrite(mesh.state.catalog, write, mesh.catalogClock.nowMs()));
    if (!hasAll()) await pause(clock, GOSSIP_MS, signal);
    // Those writes may have added a member.
    return hasAll() && others().every((hostId) => asked.includes(hostId));
  };
}
