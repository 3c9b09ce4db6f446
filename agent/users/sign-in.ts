import { ShoalError } from '../../protocol/errors.ts';
import { limits } from '../../protocol/limits.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { CommandOf } from '../../protocol/schemas/commands.ts';
import type { UserSession } from '../../protocol/schemas/user.ts';
import { hashOf, newAccessToken } from '../access/api-token.ts';
import { idOfHash } from '../access/core/token-actor.ts';
import { findUser } from '../access/core/users.ts';
import type { CommandRunner } from '../catalog/command-runner.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import type { Clock } from '../lib/clock.ts';
import { deadlineAfter } from '../lib/deadline-after.ts';
import { AttemptLimit } from './core/attempt-limit.ts';
import type { Oidc } from './oidc.ts';
import { Passwords } from './passwords.ts';
import { passwordRecords } from './records.ts';

type SignInCommand = CommandOf<'session.create' | 'session.create-oidc' | 'invitation.accept'>;

export interface SignInDeps {
  readonly records: CatalogView;
  readonly runner: Pick<CommandRunner, 'submit'>;
  readonly clock: Clock;
  readonly oidc: Oidc;
}

/** Verifies passwords, one-time links and OpenID Connect codes, and starts sessions. Every method may throw `rate-limited`. */
export class SignIn {
  readonly #deps: SignInDeps;
  readonly #passwords = new Passwords();
  readonly #requestsByAddress = new AttemptLimit(limits.signInsPerAddress);
  readonly #failuresByAddress = new AttemptLimit(limits.signInFailuresPerAddress);
  readonly #failuresByUser = new AttemptLimit(limits.signInFailuresPerUser);

  constructor(deps: SignInDeps) {
    this.#deps = deps;
  }

  /** Signs in with a password. @throws ShoalError unauthenticated */
  async withPassword(name: string, password: string, address: string): Promise<UserSession> {
    const wrong = new ShoalError('unauthenticated', msg('users.wrong-password'));
    const verified = await this.#verify(name.toLowerCase(), password, address, wrong);
    return this.#start((secretHash) => ({ kind: 'session.create', ...verified, secretHash }));
  }

  /** Uses a one-time link to set a password, and signs in. @throws ShoalError forbidden, already-exists */
  withInvitation(secret: string, user: string, password: string, address: string): Promise<UserSession> {
    return this.#attempt(address, async () => {
      const invitation = idOfHash(hashOf(secret).toString('hex'));
      const passwordHash = await this.#passwords.hash(password);
      return this.#start((secretHash) => ({ kind: 'invitation.accept', invitation, user, passwordHash, secretHash }));
    });
  }

  /** Starts a sign-in at the OpenID Connect provider. */
  startOidc(redirectUri: string, address: string): ReturnType<Oidc['start']> {
    return this.#attempt(address, () => this.#deps.oidc.start(redirectUri));
  }

  /** Signs in with the provider's response. */
  async withOidc(flow: string, query: string, address: string): Promise<UserSession> {
    const identity = await this.#attempt(address, () => this.#deps.oidc.finish(flow, query));
    return this.#start((secretHash) => ({ kind: 'session.create-oidc', ...identity, secretHash }));
  }

  /** Verifies a user's current password, and returns the hash of the new one. @throws ShoalError forbidden */
  async hashNewPassword(user: string, current: string, password: string, address: string): Promise<string> {
    await this.#verify(user, current, address, new ShoalError('forbidden', msg('users.wrong-current-password')));
    return this.#passwords.hash(password);
  }

  #verify(user: string, password: string, address: string, wrong: ShoalError) {
    const { records } = this.#deps;
    return this.#attempt(address, async () => {
      this.#take(this.#failuresByUser, user);
      const userId = findUser(records, user)?.id ?? '';
      const passwordHash = records.get(passwordRecords.key(userId))?.passwordHash ?? '';
      if (!(await this.#passwords.verify(password, passwordHash))) throw wrong;
      this.#failuresByUser.refund(user);
      return { user, userId, passwordHash };
    });
  }

  async #attempt<T>(address: string, attempt: () => Promise<T>): Promise<T> {
    this.#take(this.#requestsByAddress, address);
    this.#take(this.#failuresByAddress, address);
    const result = await attempt();
    this.#failuresByAddress.refund(address);
    return result;
  }

  #take(limit: AttemptLimit, key: string): void {
    const seconds = Math.ceil(limit.take(key, this.#deps.clock.monotonicMs()) / 1_000);
    if (seconds > 0) throw new ShoalError('rate-limited', msg('users.too-many-attempts', { seconds }));
  }

  async #start(commandFor: (secretHash: string) => SignInCommand): Promise<UserSession> {
    const { runner, clock } = this.#deps;
    const { token, secretHash } = newAccessToken(clock.nowMs());
    const command = commandFor(secretHash);
    const actor = { id: command.user, role: 'member' } as const;
    const { body } = await runner.submit(command, { actor, signal: deadlineAfter(limits.apiCommandMs) });
    return { ...(body as Omit<UserSession, 'token'>), token };
  }
}
