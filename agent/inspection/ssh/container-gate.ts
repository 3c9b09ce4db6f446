import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { checkNotSuspended } from '../../foundation/access/core/suspension.ts';
import type { AccessServices } from '../../foundation/access/index.ts';
import type { AuditServices } from '../../foundation/audit/index.ts';
import { type Actor, appResource } from '../../foundation/catalog/core/permission.ts';
import { checkHostAvailable } from '../../foundation/hosts/check-host-available.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { findTarget, type Target } from './core/target.ts';

const RECHECK_MS = 1_000;

/** An authenticated client, its IP address, and the name of the container that it wants. */
export interface Caller {
  readonly actor: Actor;
  readonly source: string | undefined;
  readonly targetName: string;
}

export type ContainerGateDeps = AccessServices &
  AuditServices &
  Pick<HostsServices, 'hostsApi'> & { readonly clock: Clock };

/** Applies the permissions and the audit of the web shell to SSH channels and forwarded connections. */
export class ContainerGate {
  readonly #deps: ContainerGateDeps;

  constructor(deps: ContainerGateDeps) {
    this.#deps = deps;
  }

  /**
   * Finds the caller's container, checks `shell.open`, calls `open`, and records the outcome in the audit log.
   *
   * @throws ShoalError not-found, forbidden, host-unreachable, engine-unavailable, and the errors of `open`
   */
  async enter<T>(
    caller: Caller,
    action: string,
    details: readonly string[],
    open: (target: Target) => Promise<T>,
  ): Promise<T> {
    const { access, audit, credentials, hostsApi } = this.#deps;
    const { actor, source, targetName } = caller;
    const target = findTarget(targetName, hostsApi.containers());
    const team = target && access.ownerOf('stack', target.container.stack);
    const path = target === undefined ? targetName : `/v1/containers/${target.container.id}`;
    const attempt = { actor: actor.id, source, action, details, target: path, teams: team === undefined ? [] : [team] };
    let isDenied = target !== undefined;
    try {
      checkNotSuspended(actor);
      if (credentials.isOutdated(actor)) throw new ShoalError('forbidden', msg('ssh.access-changed'));
      if (target === undefined || !access.may(actor, 'read', appResource(target.container))) {
        throw new ShoalError('not-found', msg('ssh.target-not-found', { target: targetName.slice(0, 200) }));
      }
      access.authorize(actor, 'shell.open', appResource(target.container));
      isDenied = false;
      checkHostAvailable(target.container);
      const opened = await open(target);
      audit.record({ ...attempt, result: 'succeeded' });
      return opened;
    } catch (error) {
      const code = error instanceof ShoalError ? error.code : 'internal';
      audit.record({ ...attempt, result: isDenied ? 'denied' : 'failed', code });
      throw error;
    }
  }

  /** Calls `onRevoked` while the actor's key or token is invalid, or lacks `shell.open` in one of the stacks. Returns a function that stops this. */
  watch(actor: Actor, stacks: Iterable<string>, onRevoked: () => void): () => void {
    const { access, credentials, clock } = this.#deps;
    const isEnough = (current: Actor) =>
      [...stacks].every((stack) => access.may(current, 'shell.open', { type: 'stack', stack }));
    return clock.every(RECHECK_MS, () => {
      if (credentials.isRevoked(actor, isEnough)) onRevoked();
    });
  }
}
