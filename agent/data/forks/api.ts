import type { Command, CommandOf } from '../../../protocol/schemas/commands.ts';
import type { ForkRequest } from '../../../protocol/schemas/data/fork.ts';
import type { StackPlan } from '../../../protocol/schemas/stacks/stack.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { StoredData } from '../../stacks/deploys/core/fork-changes.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';

/** A stack as it was at an earlier time, such as in a backup. */
export interface StoredStack {
  /** The catalog of that time. It is read only while the fork is planned. */
  readonly records: CatalogView;
  readonly takenAt: string;
  /** Bring back what the stack needs and the mesh no longer has, such as images. They run first. */
  readonly objects?: readonly Command[];
  /** Returns where the data of a volume is. Without data, the fork is refused unless the request allows empty volumes. */
  dataOf(volume: { readonly stack: string; readonly volume: string }): StoredData | undefined;
}

/** A request, with what only the agent itself can give. */
export interface ForkOptions extends ForkRequest {
  /** Replaces the running stack as the source of both the definition and the data. */
  readonly stored?: StoredStack;
  /** Marks the fork as that of a drill. */
  readonly drill?: number;
  /** Withholds no secret. */
  readonly keepsAllSecrets?: boolean;
  /** Deploys no app. The fork gets only the data, the databases and the secrets that open them. */
  readonly isDataOnly?: boolean;
}

/** What routes and later modules use of the forks module. The caller must have checked `stack.fork` on the source. */
export interface ForksApi {
  readonly forks: {
    /** Computes what a fork would get, and changes nothing. @throws ShoalError not-found, conflict */
    plan(source: string, options: ForkOptions, context: PlanContext): Promise<StackPlan>;
    /**
     * Plans a fork and returns its command. Its operation succeeds once all apps are healthy, and removes the fork if it fails.
     *
     * @throws ShoalError not-found, conflict, or invalid-request with all errors of the plan
     */
    command(source: string, options: ForkOptions, context: PlanContext): Promise<CommandOf<'stack.fork'>>;
  };
}
