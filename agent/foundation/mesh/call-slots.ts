import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { NO_TEAM } from '../lib/calling-team.ts';
import { shareOf } from '../lib/core/share.ts';

const NAME = 'calls';
/** Shoal can always run this many calls of each method, from the reserve. */
const OWN_CALLS_MIN = 8;

/**
 * Divides the concurrent calls that this host serves for each peer. Each team has a share. Among the calls that name no team,
 * each method has one, so that a flood of one kind cannot stop auctions or replication.
 */
export class CallSlots {
  /** The holder of each running call. */
  readonly #running = new Map<HostId, string[]>();

  /** Takes a slot until the result is disposed of. @throws ShoalError rate-limited */
  take(from: HostId, method: string, team: string | undefined): Disposable {
    const holder = team === undefined ? method : `team ${team}`;
    const running = this.#running.get(from) ?? [];
    const used = running.filter((each) => each === holder).length;
    const capacity = limits.callsPerPeer;
    const others = running.length - used;
    const share = shareOf({ capacity, usedByOthers: others, holder: 'team', teamCount: Infinity });
    if (running.length >= capacity || used >= Math.max(share, team === undefined ? OWN_CALLS_MIN : 1)) {
      if (team === undefined) throw new ShoalError('rate-limited', msg('mesh.too-many-calls'));
      const names = {
        team: team === NO_TEAM ? msg('host-limits.no-team') : msg('host-limits.team', { team }),
        limit: msg(`host-limits.name-${NAME}`),
      };
      throw new ShoalError('rate-limited', msg('host-limits.team-work', { ...names, used, capacity, others }));
    }
    running.push(holder);
    this.#running.set(from, running);
    return {
      [Symbol.dispose]: () => {
        running.splice(running.indexOf(holder), 1);
        if (running.length === 0) this.#running.delete(from);
      },
    };
  }
}
