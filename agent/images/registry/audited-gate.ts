import { errors, ShoalError } from '../../../protocol/errors.ts';
import { namespaceOf } from '../../../protocol/images/image-reference.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import type { AuditLog } from '../../foundation/audit/audit-log.ts';
import type { Attempt } from '../../foundation/audit/core/attempt.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Caller, Permit, RegistryAction, RegistryClient } from './registry-backend.ts';
import type { RegistryGate } from './registry-gate.ts';

const actions = {
  'image.pull': 'pullImage',
  'image.push': 'pushImage',
  'image.untag': 'deleteImage',
  'image.delete': 'deleteImage',
};
/** Clients log in again for every pull and push, so a user's logins from one address are recorded only this often. */
const LOGIN_INTERVAL_MS = 3_600_000;
const RECENT_LOGINS_MAX = 5_000;

export interface AuditedGateDeps {
  readonly audit: Pick<AuditLog, 'record'>;
  readonly gate: RegistryGate;
  readonly records: Pick<CatalogView, 'get'>;
  readonly clock: Clock;
}

/** Passes requests to the registry's gate, and records logins, denials and changes in the audit log. */
export class AuditedGate {
  readonly #deps: AuditedGateDeps;
  readonly #loginAtMs = new Map<string, number>();

  constructor(deps: AuditedGateDeps) {
    this.#deps = deps;
  }

  async login(username: string, password: string, address: string): Promise<string> {
    const { gate, audit, clock } = this.#deps;
    const attempt = { action: 'registryLogin', source: address };
    const token = await gate.login(username, password, address).catch((error: unknown) =>
      // Some users put their token in the name field.
      this.#fail({ ...attempt, details: username.startsWith('shoal') ? [] : [`user=${username}`] }, error),
    );
    if (token === gate.engineToken) return token;
    const actor = this.#actorOf({ token, address, isMirrored: false });
    const key = `${actor} ${address}`;
    const nowMs = clock.monotonicMs();
    if (nowMs - (this.#loginAtMs.get(key) ?? Number.NEGATIVE_INFINITY) < LOGIN_INTERVAL_MS) return token;
    if (this.#loginAtMs.size >= RECENT_LOGINS_MAX) this.#loginAtMs.clear();
    this.#loginAtMs.set(key, nowMs);
    audit.record({ ...attempt, actor, result: 'succeeded' });
    return token;
  }

  authenticate(client: RegistryClient): Actor {
    try {
      return this.#deps.gate.authenticate(client);
    } catch (error) {
      if (client.token === undefined) throw error;
      return this.#fail({ action: 'registryLogin', source: client.address }, error);
    }
  }

  async authorize(client: RegistryClient, action: RegistryAction, name: string): Promise<Permit> {
    try {
      return await this.#deps.gate.authorize(client, action, name);
    } catch (error) {
      // Clients first read without credentials, to learn where to log in.
      if (client.token === undefined && action === 'image.pull') throw error;
      const actor = this.#actorOf(client);
      const teams = actor === undefined ? [] : this.#teamsOf(name);
      return this.#fail({ actor, source: client.address, action: actions[action], target: name, teams }, error);
    }
  }

  /** Waits for a running command, and records its result. */
  async recordChange(
    command: CommandOf<'image.push' | 'image.untag' | 'image.delete'>,
    { actor, address }: Caller,
    running: Promise<unknown>,
  ): Promise<void> {
    const digest = 'manifest' in command ? command.manifest.digest : 'digest' in command && command.digest;
    const attempt = {
      actor: actor.id,
      source: address,
      action: actions[command.kind],
      target: 'tag' in command ? `${command.repository}:${command.tag}` : command.repository,
      teams: this.#teamsOf(command.repository),
      details: digest ? [`digest=${digest}`] : [],
    };
    await running.catch((error: unknown) => this.#fail(attempt, error, 'failed'));
    this.#deps.audit.record({ ...attempt, result: 'succeeded' });
  }

  #fail(attempt: Omit<Attempt, 'result'>, error: unknown, result: Attempt['result'] = 'denied'): never {
    const code = error instanceof ShoalError ? error.code : 'internal';
    this.#deps.audit.record({ ...attempt, code, result: errors[code].status >= 500 ? 'failed' : result });
    throw error;
  }

  #teamsOf(repository: string): string[] {
    const team = ownerOf(this.#deps.records, 'namespace', namespaceOf(repository));
    return team === undefined ? [] : [team];
  }

  #actorOf(client: RegistryClient): string | undefined {
    try {
      return this.#deps.gate.authenticate(client).id;
    } catch {
      return undefined;
    }
  }
}
