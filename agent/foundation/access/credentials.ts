import { isDeepStrictEqual } from 'node:util';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Credential, CredentialRecord } from '../../../protocol/schemas/foundation/credential.ts';
import type { CommandContext, CommandResult } from '../catalog/api.ts';
import { type Catalog, catalogViewOf, type Stored } from '../catalog/catalog.ts';
import type { CommandRunner } from '../catalog/command-runner.ts';
import type { Actor } from '../catalog/core/permission.ts';
import type { Clock } from '../lib/clock.ts';
import { hashOf, newApiToken, unverifiedIssueTimeMs } from './api-token.ts';
import { credentialView } from './core/credentials.ts';
import { sshKeyActor, sshKeyIdOf } from './core/ssh-key-actor.ts';
import { accessTokenIdOf, idOfHash, tokenActor } from './core/token-actor.ts';
import { accessTokenRecords, credentialRecords, sshKeyRecords } from './records.ts';

/** A token of this age may still be on its way to this member. The margin covers clock skew. */
const NEW_TOKEN_MS = 60_000;
const WAIT_MS = 3_000;
const WAIT_STEP_MS = 50;
const WAITING_MAX = 128;

/** Identifies the credential, and its revision, that a token authenticated as. */
export type Holder = Pick<Actor, 'id' | 'revision'>;

export interface CredentialsDeps {
  readonly catalog: Pick<Catalog, 'get' | 'list' | 'record' | 'onChange'>;
  readonly clock: Clock;
  readonly runner: Pick<CommandRunner, 'submit'>;
}

/** Issues and checks API tokens. */
export class Credentials {
  readonly #deps: CredentialsDeps;
  #idsByHash: ReadonlyMap<string, string> | undefined;
  /** The client address of each request that waits for its token. */
  readonly #waiting: string[] = [];

  constructor(deps: CredentialsDeps) {
    this.#deps = deps;
    deps.catalog.onChange((keys) => {
      if (keys.some(credentialRecords.owns)) this.#idsByHash = undefined;
    });
  }

  list(): readonly Credential[] {
    return this.#all().map(({ value }) => credentialView(value));
  }

  /** Returns the actor of a token. Only hashes are compared, so the timing reveals nothing about a secret. */
  authenticate(token: string): Actor | undefined {
    const { catalog, clock } = this.#deps;
    const offered = hashOf(token).toString('hex');
    const accessToken = catalog.get(accessTokenRecords.key(idOfHash(offered)))?.value;
    if (accessToken?.secretHash === offered) return tokenActor(catalogViewOf(catalog), accessToken, clock.nowMs());
    this.#idsByHash ??= new Map(this.#all().map(({ value }) => [value.secretHash, value.id]));
    const credential = catalog.get(credentialRecords.key(this.#idsByHash.get(offered) ?? ''));
    if (credential?.value.secretHash !== offered) return undefined;
    return { id: credential.value.id, role: credential.value.role, revision: credential.revision };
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
   * @param isEnough checks the current permissions of a user or robot. Those of a credential never change.
   */
  isRevoked(holder: Holder, isEnough = (_current: Actor) => true): boolean {
    const { catalog, clock } = this.#deps;
    const keyId = sshKeyIdOf(holder);
    if (keyId !== undefined) {
      const owner = sshKeyActor(catalogViewOf(catalog), keyId, clock.nowMs());
      return catalog.record(sshKeyRecords.key(keyId)) !== undefined && (owner?.id !== holder.id || !isEnough(owner));
    }
    const tokenId = accessTokenIdOf(holder);
    if (tokenId === undefined) return this.#isCredentialRevoked(holder);
    const key = accessTokenRecords.key(tokenId);
    const token = catalog.get(key)?.value;
    if (token === undefined) return catalog.record(key) !== undefined;
    const current = tokenActor(catalogViewOf(catalog), token, clock.nowMs());
    return current === undefined || !isEnough(current);
  }

  #isCredentialRevoked({ id, revision }: Holder): boolean {
    const known = this.#deps.catalog.record(credentialRecords.key(id))?.hlc;
    return known !== undefined && revision !== undefined && known > revision;
  }

  /** Creates a credential and returns its token. The token cannot be retrieved later. */
  async create(command: CommandOf<'credential.create'>, context: CommandContext): Promise<CommandResult> {
    const { token, secretHash } = newApiToken();
    const result = await this.#deps.runner.submit(command, { ...context, tokenSecretHash: secretHash });
    // If the stored hash is ours, the replay comes from an internal retry after a lost response, and the token is valid.
    const stored = this.#deps.catalog.get(credentialRecords.key(command.credential))?.value;
    if (result.replayed && stored?.secretHash !== secretHash) {
      throw new ShoalError('conflict', msg('access.token-already-shown', { credential: command.credential }));
    }
    return { ...result, replayed: false, body: { ...(result.body as Credential), token } };
  }

  #all(): readonly Stored<CredentialRecord>[] {
    return this.#deps.catalog.list(credentialRecords.prefix());
  }
}
