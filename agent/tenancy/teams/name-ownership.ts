import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { AcquirableKind } from '../../../protocol/tenancy/team-values.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import type { CommandContext } from '../../foundation/catalog/api.ts';
import type { CommandRunner } from '../../foundation/catalog/command-runner.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { candidateTeamsOf, type NamedThing } from './core/acquire-name.ts';
import { isFree, stackNamedBy } from './core/names.ts';

/** Gives a free name to the team of the first user who creates something under it. */
export class NameOwnership {
  readonly #records: CatalogView;
  readonly #runner: Pick<CommandRunner, 'submit'>;

  constructor(records: CatalogView, runner: Pick<CommandRunner, 'submit'>) {
    this.#records = records;
    this.#runner = runner;
  }

  /**
   * Returns the team that would get a name, or undefined if the actor cannot acquire it.
   *
   * @throws ShoalError invalid-request if the actor must choose a team, forbidden if it chose one that it cannot act for
   */
  teamFor(actor: Actor, { kind, name }: NamedThing): string | undefined {
    const teams = candidateTeamsOf(actor, kind).filter((team) => isFree(this.#records, kind, name, team));
    if (teams.length > 1) throw new ShoalError('invalid-request', msg('teams.choose-team', { kind, name, teams }));
    const { chosenTeam: team } = actor;
    if (teams.length === 0 && team !== undefined && isFree(this.#records, kind, name, team))
      throw new ShoalError('forbidden', msg('teams.cannot-claim', { kind, name, team }));
    return teams[0];
  }

  /** Acquires a name if the actor can. Check access afterwards. @throws ShoalError conflict if another team was faster, quota-exceeded */
  async acquire(kind: AcquirableKind, name: string, { actor, signal }: CommandContext): Promise<void> {
    // The first image that a mesh admin pushes for a team's stack must not keep that stack's builds out of its namespace.
    const stack = kind === 'namespace' && actor.role === 'admin' ? stackNamedBy(this.#records, kind, name) : undefined;
    const chosenTeam = stack && ownerOf(this.#records, 'stack', stack);
    const team = this.teamFor(chosenTeam ? { ...actor, chosenTeam } : actor, { kind, name });
    if (team !== undefined)
      await this.#runner.submit({ kind: 'owner.claim', type: kind, name, team }, { actor, signal });
  }
}
