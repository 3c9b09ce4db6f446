import type { AnyCommand } from '../../../../foundation/catalog/core/command.ts';
import { overlay } from '../../../../foundation/catalog/core/overlay.ts';
import type { RecordKey } from '../../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Write } from '../../../../foundation/catalog/core/verdict.ts';
import { kindOf } from '../../../../foundation/mesh/core/records/key-index.ts';
import { versionRecords } from '../../../../workloads/apps/records.ts';
import { capacityOf, isSizeLimit } from './shared-limits.ts';
import { type Demand, excessOf, type ShareState } from './standing.ts';

/** The commands that operate an app or a stack, and those that the rollback of a stack sends. */
const UPKEEP_COMMANDS =
  /^(app\.(deploy|scale|restart|rollback|rollout|traffic)|stack\.deploy|git-stack\.push|secret\.set|route\.put)$/;
/** The kinds of records that they add for an app, stack or secret that already exists. */
const UPKEEP_KINDS = new Set(['operations', 'idempotency', 'runs', 'stackchunks', 'secretversions']);
/** A share is half of what is available, so this still leaves a quarter to the others. */
const TOLERANCE = 1.5;
const OVERDRAFT_RATIO = 0.02;

/** Checks whether a command only operates what a team already has. A restart or a rollback may repeat a stored version. */
export function isUpkeep(view: CatalogView, command: AnyCommand, writes: readonly Write[]): boolean {
  if (!UPKEEP_COMMANDS.test(command.kind)) return false;
  const after = overlay(view, writes);
  return writes.every(({ key, value }) => {
    if (value === undefined || UPKEEP_KINDS.has(kindOf(key)) || view.get(key as RecordKey<object>)) return true;
    const added = versionRecords.owns(key) ? after.get(key) : undefined;
    const stored = added ? view.list(versionRecords.prefix(added.stack, added.app)) : [];
    return stored.some((version) => version.value.specHash === added?.specHash);
  });
}

/**
 * Gives upkeep room beyond a share. It cannot be unlimited, because each restart stores a version. A team can be far over its share
 * after an upgrade, or when a second team is created. It may then grow a little beyond the use at which this member found it.
 */
export class UpkeepRoom {
  /** By limit and holder. */
  readonly #ceilings = new Map<string, number>();

  widen(state: ShareState, demand: Demand): Demand[] {
    const { limit, holder } = demand;
    if (limit === 'deletions') return [];
    if (!isSizeLimit(limit) && limit !== 'request-history') return [demand];
    const id = `${limit} ${holder}`;
    const widened = { ...demand, tolerance: TOLERANCE };
    const excess = excessOf(state, widened);
    if (excess === undefined) {
      this.#ceilings.delete(id);
      return [widened];
    }
    const ceiling = this.#ceilings.get(id) ?? excess.used + capacityOf(state.view, limit) * OVERDRAFT_RATIO;
    this.#ceilings.set(id, ceiling);
    return [{ ...widened, ceiling }];
  }
}
