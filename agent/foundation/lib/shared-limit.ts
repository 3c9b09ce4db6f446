import { ShoalError } from '../../../protocol/errors.ts';
import type { HostLimitName } from '../../../protocol/messages/host-limits.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import { isDivided, shareOf } from './core/share.ts';

const NAMED_USERS_MAX = 3;
/** Stands for the agent itself, and for a request without a tenant. */
const unknownTenant: Tenant = { teams: [], isAdmin: false, teamCount: 0 };

interface SharedLimitOptions {
  /** A limit for each user, which also applies to mesh admins. */
  readonly perUser?: number;
  /** Something else limits the total, so only shares are enforced. */
  readonly hasOuterLimit?: boolean;
  /** Slots for mesh admins beyond the capacity, in a limit that is too small for a reserve. */
  readonly adminSlots?: number;
}

/** One unit of a limit. Releasing it again has no effect. */
export interface LimitSlot extends Disposable {
  readonly release: () => void;
}

/** An input whose size is not known in advance. Disposing it releases its slot, if it has one. */
export interface GrowingInput extends Disposable {
  /** Reports how much of it is in memory. @throws ShoalError rate-limited */
  readonly onSize: (sizeBytes: number) => void;
}

interface Holder {
  readonly user: string | undefined;
  /** Undefined for a mesh admin and for the agent, and empty for a user without a team. */
  readonly team: string | undefined;
}

/** Counts something that the users of one host share, and limits each team and user to a share of it (see `shareOf`). */
export class SharedLimit {
  readonly #name: HostLimitName;
  readonly #capacity: number;
  readonly #options: SharedLimitOptions;
  readonly #holders = new Set<Holder>();
  readonly #counts = { user: new Map<string, number>(), team: new Map<string, number>() };

  constructor(name: HostLimitName, capacity: number, options: SharedLimitOptions = {}) {
    this.#name = name;
    this.#capacity = capacity;
    this.#options = options;
  }

  hasRoomFor(tenant = unknownTenant): boolean {
    return this.#reachedLimit(tenant) === undefined;
  }

  /** Takes a slot. @throws ShoalError rate-limited */
  take(tenant = unknownTenant): LimitSlot {
    if (!this.hasRoomFor(tenant)) throw new ShoalError('rate-limited', this.refusalOf(tenant));
    const holder = this.#holderOf(tenant);
    this.#holders.add(holder);
    this.#count(holder, 1);
    const release = () => {
      if (this.#holders.delete(holder)) this.#count(holder, -1);
    };
    return { release, [Symbol.dispose]: release };
  }

  /** Takes a slot until the signal aborts. @throws ShoalError rate-limited */
  takeUntil(signal: AbortSignal, tenant?: Tenant): void {
    if (!signal.aborted) signal.addEventListener('abort', this.take(tenant).release, { once: true });
  }

  /** Takes a slot only once an input has grown beyond `smallBytes`, so that small inputs never wait for large ones. */
  takeWhenLarge(smallBytes: number, tenant?: Tenant): GrowingInput {
    let slot: LimitSlot | undefined;
    return {
      onSize: (sizeBytes) => {
        if (sizeBytes > smallBytes) slot ??= this.take(tenant);
      },
      [Symbol.dispose]: () => slot?.release(),
    };
  }

  /** Explains why there is no room. Only a mesh admin learns the names of users outside their own team. */
  refusalOf(tenant = unknownTenant): Message {
    const reached = this.#reachedLimit(tenant);
    const { user = '', team = '' } = this.#holderOf(tenant);
    const visible = [...this.#holders].filter(
      (each) =>
        each.user !== undefined && (tenant.isAdmin || each.user === user || (team !== '' && each.team === team)),
    );
    const named = [...Map.groupBy(visible, (each) => each.user)]
      .sort(([, a], [, b]) => b.length - a.length)
      .slice(0, NAMED_USERS_MAX)
      .map(([name, slots]) => `${name} (${slots.length})`);
    const users = named.length === 0 ? msg('host-limits.others') : named;
    const limit = msg(`host-limits.name-${this.#name}`);
    const total = this.#holders.size;
    const used = reached === 'user' ? this.#usedBy('user', user) : this.#usedBy('team', team);
    if (reached === 'total' || used === 0) return msg('host-limits.full', { limit, used: total, users });
    const numbers = { limit, used, capacity: this.#capacity, others: total - used };
    if (reached === 'user') return msg('host-limits.user-share', { ...numbers, user });
    const name = team === '' ? msg('host-limits.no-team') : msg('host-limits.team', { team });
    if (named.length === 0) return msg('host-limits.team-work', { ...numbers, team: name });
    return msg('host-limits.team-share', { ...numbers, team: name, users });
  }

  #reachedLimit(tenant: Tenant): 'total' | 'team' | 'user' | undefined {
    const { perUser = Infinity, hasOuterLimit = false, adminSlots = 0 } = this.#options;
    const { isAdmin, user } = tenant;
    const capacity = this.#capacity;
    const total = this.#holders.size;
    if (total >= capacity + (isAdmin && isDivided(tenant) ? adminSlots : 0) && !hasOuterLimit) return 'total';
    if (user !== undefined && this.#usedBy('user', user) >= perUser) return 'user';
    if (isAdmin || !isDivided(tenant)) return undefined;
    const names = this.#holderOf(tenant);
    return (['team', 'user'] as const).find((holder) => {
      const name = names[holder];
      if (name === undefined) return false;
      const used = this.#usedBy(holder, name);
      return used >= shareOf({ capacity, usedByOthers: total - used, holder, teamCount: Infinity });
    });
  }

  #holderOf(tenant: Tenant): Holder {
    const { user, teams, isAdmin } = tenant;
    const [team = ''] = teams.toSorted((a, b) => this.#usedBy('team', a) - this.#usedBy('team', b));
    return { user, team: isAdmin || (tenant.teamCount === 0 && user === undefined) ? undefined : team };
  }

  #usedBy(kind: keyof Holder, name: string): number {
    return this.#counts[kind].get(name) ?? 0;
  }

  #count(holder: Holder, change: number): void {
    for (const kind of ['team', 'user'] as const) {
      const name = holder[kind];
      if (name === undefined) continue;
      const count = this.#usedBy(kind, name) + change;
      if (count === 0) this.#counts[kind].delete(name);
      else this.#counts[kind].set(name, count);
    }
  }
}
