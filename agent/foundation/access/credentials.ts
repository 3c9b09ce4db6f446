import { isDeepStrictEqual } from 'node:util';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { AccessTokenRecord } from '../../../protocol/schemas/foundation/user.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import type { Actor } from '../catalog/core/permission.ts';
import type { Clock } from '../lib/clock.ts';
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
  readonly catalog: Pick<Catalog, 'get' | 'list' | 'record'>;
  readonly clock: Clock;
  /** Is told about each token that has authenticated a request, or that would have if it had not expired. */
  readonly onUse?: (token: AccessTokenRecord) => void;
}

/** Checks API tokens. */
export class Credentials {
  readonly #deps: CredentialsDeps;
  /** The client address of each request that waits for its token. */
  readonly #waiting: string[] = [];

  constructor(deps: CredentialsDeps) {
    this.#deps = deps;
  }

  /** Returns the actor of a token. Only hashes are compared, so the timing reveals nothing about a secret. */
  authenticate(token: string): Actor | undefined {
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

  #recordOf(token: string): AccessTokenRecord | undefined {
    const offered = hashOf(token).toString('hex');
    const record = this.#deps.catalog.get(accessTokenRecords.key(idOfHash(offered)))?.value;
    return record?.secretHash === offered ? record : undefined;
  }

  /** Works like `authenticate`, but waits up to 3 s for a token that another member has just issued. */
  async authenticateWhenKnown(token: string, address = ''): Promise<Actor | undefined> {
    const { catalog, clock } = this.#deps;
    const isNew = Math.abs(clock.nowMs() - unverifiedIssueTimeMs(token)) < NEW_TOKEN_MS;
    if (!isNew || !this.#canWait(address)) return this.authenticate(token);
    const key = accessTokenRecords.key(idOfHash(hashOf(token).toString('hex')));
    this.#waiting.push(address);
    for (let waitedMs = 0; waitedMs < WAIT_MS && catalog.record(key) === undefined; waitedMs += WAIT_STEP_MS) {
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
   * Checks whether a token or SSH key was revoked or has expired. Returns false on a member that has not received the token yet.
   *
   * @param isEnough checks the current permissions of a user or robot.
   */
  isRevoked(holder: Holder, isEnough = (_current: Actor) => true): boolean {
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
