import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { type Controllers, watch } from '../lib/controllers/controller.ts';
import type { Calls } from '../mesh/calls.ts';
import { isSkewed } from '../mesh/core/records/clock-skew.ts';
import { defineCall, QUERY_MS } from '../mesh/define-call.ts';
import type { MeshServices } from '../mesh/index.ts';
import type { MeshView } from './mesh-view.ts';

const PEERS_ASKED = 4;
const RETRY_MS = 2_000;

const TimeMs = Type.Number({ minimum: 0, maximum: 2 ** 47 });
const Times = Type.Object({ wallMs: TimeMs, catalogMs: TimeMs, latestMs: TimeMs });
const compareCall = defineCall('clock.compare', { request: Times, response: Times, timeoutMs: QUERY_MS });

type ClockCheckDeps = MeshServices & { readonly calls: Calls; readonly view: MeshView };

/** Keeps the catalog on the time of most members, and fails while this host's clock differs. Returns the check to run at startup. */
export function defineClockCheck(controllers: Controllers, { mesh, calls, view }: ClockCheckDeps) {
  const read = () => mesh.catalogClock.read();

  /** Returns false if no peer could be reached. */
  async function compare(hostIds: readonly HostId[], signal?: AbortSignal): Promise<boolean> {
    const peers = hostIds.filter((id) => id !== calls.hostId).slice(0, PEERS_ASKED);
    const results = await Promise.allSettled(peers.map((id) => calls.call(id, compareCall, read(), { signal })));
    const times = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
    if (times.length === 0 && view.memberIds().length > 1) return false;
    mesh.catalogClock.agreeWith(times);
    return true;
  }

  const controller = controllers.define({
    name: 'clock',
    watches: [watch(mesh.catalogClock.diverged)],
    retry: { firstMs: RETRY_MS, maxMs: 5 * RETRY_MS },
    async reconcile(_key, signal) {
      if (!(await compare(view.replicationTargets(calls.hostId), signal))) return { requeueAfterMs: RETRY_MS };
      const { wallMs, catalogMs } = read();
      if (!isSkewed(wallMs, catalogMs)) return {};
      const minutes = Math.round(Math.abs(wallMs - catalogMs) / 60_000);
      throw new ShoalError('conflict', msg('hosts.clock-skewed', { minutes }));
    },
  });
  calls.serve(compareCall, ({ wallMs }) => {
    // The caller's step may have changed the majority.
    if (isSkewed(wallMs, read().catalogMs)) controller.wake('', RETRY_MS);
    return read();
  });
  // A recent record on disk shows that the clock is not far ahead, so the first writes need not wait.
  return async () => isSkewed(read().wallMs, mesh.state.catalog.clock.ms) && compare(view.memberIds());
}
