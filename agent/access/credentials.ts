import { timingSafeEqual } from 'node:crypto';
import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { CommandOf } from '../../protocol/schemas/commands.ts';
import type { Credential, CredentialRecord } from '../../protocol/schemas/credential.ts';
import type { CommandContext, CommandResult } from '../catalog/api.ts';
import type { Catalog, Stored } from '../catalog/catalog.ts';
import type { CommandRunner } from '../catalog/command-runner.ts';
import type { Actor } from '../catalog/core/permission.ts';
import { hashOf, newApiToken } from './api-token.ts';
import { credentialView } from './core/credentials.ts';
import { credentialRecords } from './records.ts';

/** Identifies the credential, and its revision, that a token authenticated as. */
export type Holder = Pick<Actor, 'id' | 'revision'>;

export interface CredentialsDeps {
  readonly catalog: Pick<Catalog, 'get' | 'list' | 'record'>;
  readonly runner: Pick<CommandRunner, 'submit'>;
}

/** Issues and checks API tokens. */
export class Credentials {
  readonly #deps: CredentialsDeps;

  constructor(deps: CredentialsDeps) {
    this.#deps = deps;
  }

  list(): readonly Credential[] {
    return this.#all().map(({ value }) => credentialView(value));
  }

  /** Returns the actor of a token. Compares with every credential, so the timing does not reveal a near match. */
  authenticate(token: string): Actor | undefined {
    const offered = hashOf(token);
    let actor: Actor | undefined;
    for (const { value, revision } of this.#all()) {
      const { id, role, secretHash } = value;
      const known = Buffer.from(secretHash, 'hex');
      if (known.length === offered.length && timingSafeEqual(known, offered)) actor = { id, role, revision };
    }
    return actor;
  }

  /** Checks whether a credential was revoked or recreated. Returns false on a member that has not received the credential yet. */
  isRevoked({ id, revision }: Holder): boolean {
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
