import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { UserSession } from '../../../protocol/schemas/foundation/user.ts';
import { hashOf, newAccessToken } from '../access/api-token.ts';
import { idOfHash } from '../access/core/token-actor.ts';
import { findUser } from '../access/core/users.ts';
import type { CommandRunner } from '../catalog/command-runner.ts';
import type { CatalogView, Write } from '../catalog/core/verdict.ts';
import type { Clock } from '../lib/clock.ts';
import { deadlineAfter } from '../lib/deadline-after.ts';
import { AttemptLimit } from './core/attempt-limit.ts';
import { originWrites } from './core/sessions.ts';
import type { Oidc } from './oidc.ts';
import { Passwords } from './passwords.ts';
import { passwordRecords } from './records.ts';
import type { SecondFactors } from './second-factors.ts';

type SignInKind = 'session.create' | 'session.create-oidc' | 'invitation.accept';
type WithoutSecret<K> = K extends SignInKind ? Omit<CommandOf<K>, 'secretHash'> : never;

export interface SignInDeps {
  readonly records: CatalogView;
  readonly runner: Pick<CommandRunner, 'submit'>;
  readonly clock: Clock;
  readonly oidc: Oidc;
  readonly secondFactors: SecondFactors;
  /** Stores records that a sign-in can do without. It never fails. */
  readonly tryWrite: (writes: readonly Write[]) => Promise<void>;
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

  /** Signs in with a password, and a code if the user has a second factor. @throws ShoalError unauthenticated, code-required */
  async withPassword(name: string, password: string, address: string, code?: string): Promise<UserSession> {
    const verified = await this.#verify(name.toLowerCase(), password, address, wrongPassword());
    return this.#startWithCode({ kind: 'session.create', ...verified }, address, code);
  }

  /** Signs in a registry client, which cannot send a code. @throws ShoalError unauthenticated */
  async toRegistry(name: string, password: string, address: string): Promise<UserSession> {
    const verified = await this.#verify(name.toLowerCase(), password, address, wrongPassword());
    if (!this.isPasswordEnough(verified.user)) throw new ShoalError('unauthenticated', msg('users.token-required'));
    return this.#start({ kind: 'session.create', ...verified }, address);
  }

  /** Checks that a user neither has nor needs a second factor. */
  isPasswordEnough(user: string): boolean {
    const { isEnabled, isRequired } = this.#deps.secondFactors.status(user);
    return !isEnabled && !isRequired;
  }

  /** Uses a one-time link to set a password, and signs in. @throws ShoalError forbidden, already-exists, code-required */
  withInvitation(secret: string, user: string, password: string, address: string, code?: string): Promise<UserSession> {
    return this.#attempt(address, async () => {
      const invitation = idOfHash(hashOf(secret).toString('hex'));
      const passwordHash = await this.#passwords.hash(password, address);
      return this.#startWithCode({ kind: 'invitation.accept', invitation, user, passwordHash }, address, code);
    });
  }

  /** Starts a sign-in at the OpenID Connect provider. */
  startOidc(redirectUri: string, address: string): ReturnType<Oidc['start']> {
    return this.#attempt(address, () => this.#deps.oidc.start(redirectUri));
  }

  /** Signs in with the provider's response. */
  async withOidc(flow: string, query: string, address: string): Promise<UserSession> {
    const identity = await this.#attempt(address, () => this.#deps.oidc.finish(flow, query));
    return this.#start({ kind: 'session.create-oidc', ...identity }, address);
  }

  /** Verifies a user's current password, and returns the hash of the new one. @throws ShoalError forbidden */
  async hashNewPassword(user: string, current: string, password: string, address: string): Promise<string> {
    await this.confirmPassword(user, current, address);
    return this.#passwords.hash(password, address);
  }

  /** Verifies the password of a user who is already signed in. @throws ShoalError forbidden */
  async confirmPassword(user: string, password: string, address: string): Promise<void> {
    await this.#verify(user, password, address, new ShoalError('forbidden', msg('users.wrong-current-password')));
  }

  #verify(user: string, password: string, address: string, wrong: ShoalError) {
    const { records } = this.#deps;
    return this.#attempt(address, async () => {
      this.#take(this.#failuresByUser, user);
      const userId = findUser(records, user)?.id ?? '';
      const passwordHash = records.get(passwordRecords.key(userId))?.passwordHash ?? '';
      if (!(await this.#passwords.verify(password, passwordHash, address))) throw wrong;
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

  /** Looks at the code only after the steward has accepted the password or link, so that a stranger cannot lock a user's codes. */
  async #startWithCode(
    command: WithoutSecret<'session.create' | 'invitation.accept'>,
    address: string,
    code?: string,
  ): Promise<UserSession> {
    try {
      return await this.#start(command, address);
    } catch (error) {
      if (!code || !(error instanceof ShoalError) || error.code !== 'code-required') throw error;
      const { factorId } = await this.#deps.secondFactors.spend(command.user, code);
      return this.#start({ ...command, factorId }, address);
    }
  }

  async #start(command: WithoutSecret<SignInKind>, address: string): Promise<UserSession> {
    const { runner, clock, records, tryWrite } = this.#deps;
    const { token, secretHash } = newAccessToken(clock.nowMs());
    const actor = { id: command.user, role: 'member' } as const;
    const { body } = await runner.submit(
      { ...command, secretHash },
      { actor, signal: deadlineAfter(limits.apiCommandMs) },
    );
    await tryWrite(originWrites(records, idOfHash(secretHash), address));
    return { ...(body as Omit<UserSession, 'token'>), token };
  }
}

const wrongPassword = () => new ShoalError('unauthenticated', msg('users.wrong-password'));
