import { msg } from '../../../../protocol/messages/message.ts';
import type { Ledger } from './ledger.ts';
import { type Limit, withHeld } from './slot-limits.ts';
import type { Requirement } from './types.ts';

const ANY_NUMBER = Number.MAX_SAFE_INTEGER;

/** The containers of an app on a host, and the slots that other auctions hold for that app there. */
interface Count {
  readonly running: number;
  readonly held: number;
}

/**
 * Returns the limit that each required affinity or anti-affinity rule sets on a host. For `apart`, slots held by other auctions
 * count as containers, so that two concurrent auctions cannot put the apps on the same host. For `with`, they do not count,
 * because they may be released.
 *
 * An app that must be apart from itself is refused as `max-per-host`, because stopping its own container makes room.
 */
export function affinityLimits(
  { affinity = [], stack, app: own }: Partial<Pick<Requirement, 'affinity' | 'stack' | 'app'>>,
  countOf: (app: string) => Count,
): Limit[] {
  return affinity
    .filter(({ required }) => required === true)
    .map(({ app, rule }): Limit => {
      const { running, held } = countOf(app);
      const numbers = { containers: running, reserved: held };
      if (rule === 'with') {
        const slots = running > 0 ? ANY_NUMBER : 0;
        const message = msg('placement.affinity', { app });
        return { rule: 'affinity', slots, slotsUnheld: running + held > 0 ? ANY_NUMBER : 0, message, numbers };
      }
      const message = withHeld(msg('placement.anti-affinity', { app, count: running }), held);
      const isItself = app === `${stack}/${own}`;
      const room = isItself ? 1 : ANY_NUMBER;
      return {
        rule: isItself ? 'max-per-host' : 'anti-affinity',
        slots: running + held > 0 ? 0 : room,
        slotsUnheld: running > 0 ? 0 : room,
        message,
        numbers,
      };
    });
}

/** Counts the host's containers that match a preferred affinity (`companions`) or a preferred anti-affinity (`rivals`). */
export function preferredAffinityCounts(
  ledger: Ledger,
  { affinity = [] }: Requirement,
): { readonly companions?: number; readonly rivals?: number } {
  const preferred = affinity.filter(({ required }) => required !== true);
  if (preferred.length === 0) return {};
  const count = (rule: 'with' | 'apart'): number =>
    preferred.filter((each) => each.rule === rule).reduce((sum, { app }) => sum + countIn(ledger, app).running, 0);
  return { companions: count('with'), rivals: count('apart') };
}

/** Counts an app's containers and held slots in the host's ledger. */
export function countIn(ledger: Ledger, app: string): Count {
  const running = [...ledger.claims.values()].filter((claim) => claim.app === app).length;
  const held = [...ledger.reservations.values()]
    .filter((reservation) => reservation.app === app)
    .reduce((sum, { slots }) => sum + slots.length, 0);
  return { running, held };
}
