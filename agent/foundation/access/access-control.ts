import { ShoalError } from '../../../protocol/errors.ts';
import type { AccessAction } from '../../../protocol/foundation/actions.ts';
import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import type { OwnedKind, RoleInTeam } from '../../../protocol/schemas/tenancy/team.ts';
import type { Actor, Resource } from '../catalog/core/permission.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import { listOwners, may, ownerOf, refuseRestricted } from './core/access.ts';
import { tenantOf, tenantOfStack } from './core/tenants.ts';
import { teamsOf } from './core/users.ts';

export type AcquireRule = (actor: Actor, action: AccessAction, resource: Resource) => boolean;

/** Applies the access rules to this member's copy of the catalog. */
export class AccessControl {
  readonly #records: CatalogView;
  readonly #canAcquire: AcquireRule;

  /** `canAcquire` makes `authorize` accept the actions that will acquire a free name for the actor's team. */
  constructor(records: CatalogView, canAcquire: AcquireRule = () => false) {
    this.#records = records;
    this.#canAcquire = canAcquire;
  }

  may(actor: Actor, action: AccessAction, resource: Resource): boolean {
    return may(actor, action, resource, this.#records).ok;
  }

  /** @throws ShoalError not-found if the actor may not see the resource, forbidden if its role is too low */
  authorize(actor: Actor, action: AccessAction, resource: Resource): void {
    const verdict = may(actor, action, resource, this.#records);
    if (verdict.ok) return;
    // A free name makes up for a missing role, but not for a restriction.
    if (refuseRestricted(actor, action, resource, this.#records) || !this.#canAcquire(actor, action, resource))
      throw new ShoalError(verdict.code, verdict.reason);
  }

  /** Returns the team that owns something, if any. */
  ownerOf(kind: OwnedKind, name: string): string | undefined {
    return ownerOf(this.#records, kind, name);
  }

  /** Returns whose shares of a host's limits a request uses. */
  tenantOf(actor: Actor, stack?: string): Tenant {
    return tenantOf(this.#records, actor, stack);
  }

  tenantOfStack(stack: string): Tenant {
    return tenantOfStack(this.#records, stack);
  }

  /** Returns the sorted names of a team's things of one kind. */
  ownedBy(team: string, kind: OwnedKind): readonly string[] {
    return listOwners(this.#records, kind).flatMap((each) => (each.team === team ? each.name : []));
  }

  /** Returns a user's teams, with the role in each. */
  teamsOf(user: string): readonly RoleInTeam[] {
    return teamsOf(this.#records, user);
  }
}
