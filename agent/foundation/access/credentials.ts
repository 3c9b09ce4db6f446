import { isDeepStrictEqual } from 'node:util';
import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { AccessTokenRecord } from '../../../protocol/schemas/foundation/user.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import type { Actor } from '../catalog/core/permission.ts';
import { ifReadable } from '../catalog/core/reading.ts';
import type { Clock } from '../lib/clock.ts';
import type { MeshServices } from '../mesh/index.ts';
import { hashOf, unverifiedIssueTimeMs } from './api-token.ts';
import { sshKeyActor, sshKeyIdOf } from './core/ssh-key-actor.ts';
import { accessTokenIdOf, idOfHash, isExpired, tokenActor } from './core/token-actor.ts';
import { accessTokenRecords, sshKeyRecords } from './records.ts';

/** A token of this age may still be on its way to this member. The margin covers clock skew. */
const NEW_TOKEN_MS = 60_000;
const WAIT_MS = 3_000;
const WAIT_STEP_MS = 50;
const WAITING_MAX = 128;

/** Identifies an actor, and the token or SSH key that authenticated it. */
export type Holder = Pick<Actor, 'id' | 'revision'>;

export interface CredentialsDeps {
  readonly catalog: Pick<Catalog, 'get' | 'list' | 'listReadable' | 'record'>;
  readonly clock: Clock;
  readonly mesh: Pick<MeshServices['mesh'], 'mayLackDeletions'>;
  /** Is told about each token that has authenticated a request, or that would have if it had not expired. */
  readonly onUse?: (token: AccessTokenRecord) => void;
}

/** Checks API tokens and SSH keys. A member that has been away for long accepts none until it has caught up. */
export class Credentials {
  readonly #deps: CredentialsDeps;
  /** The client address of each request that waits for its token. */
  readonly #waiting: string[] = [];

  constructor(deps: CredentialsDeps) {
    this.#deps = deps;
  }

  /** Returns the actor of a token. @throws ShoalError not-ready while this member may not know that it was revoked */
  authenticate(token: string): Actor | undefined {
    if (this.#deps.mesh.mayLackDeletions()) throw new ShoalError('not-ready', msg('catalog.was-away'));
    const { catalog, clock, onUse } = this.#deps;
    const record = this.#recordOf(token);
    if (record === undefined) return undefined;
    const actor = tokenActor(catalogViewOf(catalog), record, clock.nowMs());
    if (actor !== undefined || isExpired(record, clock.nowMs())) onUse?.(record);
    return actor;
  }

  /** Tells the holder of a personal token or a robot that it has expired, while its record still exists. */
  whyRefused(token: string): Message | undefined {
    const record = this.#recordOf(token);
    if (record?.expiresAt === undefined || record.type === 'session') return undefined;
    return isExpired(record, this.#deps.clock.nowMs())
      ? msg('users.token-expired', { at: record.expiresAt })
      : undefined;
  }

  /** Returns the actor of an SSH key. */
  authenticateKey(id: string): Actor | undefined {
    const { catalog, clock, mesh } = this.#deps;
    return mesh.mayLackDeletions() ? undefined : sshKeyActor(catalogViewOf(catalog), id, clock.nowMs());
  }

  /** Returns what the catalog says about a token. That does not count as a use. */
  lookUp(token: string): Actor | undefined {
    const { catalog, clock } = this.#deps;
    return ifReadable(() => {
      const record = this.#recordOf(token);
      return record && tokenActor(catalogViewOf(catalog), record, clock.nowMs());
    }, undefined);
  }

  /** Only hashes are compared, so the timing reveals nothing about a secret. */
  #recordOf(token: string): AccessTokenRecord | undefined {
    const offered = hashOf(token).toString('hex');
    const record = this.#deps.catalog.get(accessTokenRecords.key(idOfHash(offered)))?.value;
    return record?.secretHash === offered ? record : undefined;
  }

  /** Works like `authenticate`, but waits up to 3 s for a token that another member has just issued, or for this one to catch up. */
  async authenticateWhenKnown(token: string, address = ''): Promise<Actor | undefined> {
    const { catalog, clock, mesh } = this.#deps;
    const isNew = Math.abs(clock.nowMs() - unverifiedIssueTimeMs(token)) < NEW_TOKEN_MS;
    const isUnknown = () =>
      catalog.record(accessTokenRecords.key(idOfHash(hashOf(token).toString('hex')))) === undefined;
    const mustWait = () => mesh.mayLackDeletions() || (isNew && isUnknown());
    if (!mustWait() || !this.#canWait(address)) return this.authenticate(token);
    this.#waiting.push(address);
    for (let waitedMs = 0; waitedMs < WAIT_MS && mustWait(); waitedMs += WAIT_STEP_MS) {
      await new Promise<void>((resolve) => clock.after(WAIT_STEP_MS, resolve));
    }
    this.#waiting.splice(this.#waiting.indexOf(address), 1);
    return this.authenticate(token);
  }

  /** An address leaves as many places as it takes. */
  #canWait(address: string): boolean {
    return this.#waiting.filter((each) => each === address).length < WAITING_MAX - this.#waiting.length;
  }

  /** Checks whether an actor's token is no longer valid, or now has other permissions. */
  isOutdated(actor: Actor): boolean {
    return this.isRevoked(actor, (current) =>
      isDeepStrictEqual([current.role, current.teams, current.suspension], [actor.role, actor.teams, actor.suspension]),
    );
  }

  /**
   * Checks whether a token or SSH key was revoked, has expired or is unreadable. Returns false on a member that has not received the token yet.
   *
   * @param isEnough checks the current permissions of a user or robot.
   */
  isRevoked(holder: Holder, isEnough = (_current: Actor) => true): boolean {
    return ifReadable(() => this.#isRevoked(holder, isEnough), true);
  }

  #isRevoked(holder: Holder, isEnough: (current: Actor) => boolean): boolean {
    const { catalog, clock } = this.#deps;
    const keyId = sshKeyIdOf(holder);
    if (keyId !== undefined) {
      const owner = sshKeyActor(catalogViewOf(catalog), keyId, clock.nowMs());
      return catalog.record(sshKeyRecords.key(keyId)) !== undefined && (owner?.id !== holder.id || !isEnough(owner));
    }
    const tokenId = accessTokenIdOf(holder);
    if (tokenId === undefined) return false;
    const key = accessTokenRecords.key(tokenId);
    const token = catalog.get(key)?.value;
    if (token === undefined) return catalog.record(key) !== undefined;
    const current = tokenActor(catalogViewOf(catalog), token, clock.nowMs());
    return current === undefined || !isEnough(current);
  }
}
