import type { Values } from '../../../protocol/foundation/mask-text.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Stack, StackPlan, StackRequest } from '../../../protocol/schemas/stacks/stack.ts';
import type { PowerRequest, PowerVerb } from '../../../protocol/schemas/stacks/stack-power.ts';
import type { FieldChange, StackDiff } from '../../../protocol/schemas/stacks/stack-review.ts';
import type { StackExport, StackSettings } from '../../../protocol/schemas/stacks/stack-source.ts';
import type { Revisioned } from '../../foundation/catalog/api.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';

/** What routes use of the stacks module. */
export interface StacksApi {
  readonly stacks: {
    /** Lists either the stacks in the bin, or the others. */
    list(isInBin?: boolean): readonly Stack[];
    /** Returns the command that starts, stops or restarts a stack's apps, with their order. @throws ShoalError not-found, conflict */
    powerCommand(name: string, verb: PowerVerb, request: PowerRequest): CommandOf<`stack.${PowerVerb}`>;
    get(name: string): Revisioned<Stack> | undefined;
    /** Returns the ID of a stack, or the ID that it will get. */
    idOf(name: string): string;
    /** Computes what a deploy would do, and changes nothing. Problems of the stack are returned as notices. */
    plan(name: string, request: StackRequest, context: PlanContext): Promise<StackPlan>;
    /** Plans a deploy and returns its command. @throws ShoalError invalid-request with all errors of the plan */
    deployCommand(name: string, request: StackRequest, context: PlanContext): Promise<CommandOf<'stack.deploy'>>;
    /** Returns a stack's source, with as much content as the level allows, and never a secret. @throws ShoalError not-found */
    source(name: string, level: 'names' | 'files' | 'values'): Promise<StackExport>;
    /** Returns the command that saves variables and options for the next deploy. @throws ShoalError invalid-request */
    settingsCommand(name: string, settings: StackSettings): Promise<CommandOf<'stack.save'>>;
    /** Lists the values of a stack's secrets and variables. They are for masking text, and no route returns them. @throws ShoalError not-ready */
    knownValues(name: string): Values;
    /** Returns a response with the deploys of its apps and containers. Unless internals are wanted, it has no internal stack or job. */
    present(body: unknown, hasInternals: boolean): unknown;
    /** Lists the changes that were made outside a stack's source, with secrets masked. */
    overrides(name: string): FieldChange[];
    /** Lists the differences between what two stacks run, with secrets masked. @throws ShoalError not-found */
    compare(from: string, to: string): FieldChange[];
    /** Lists what a deploy has changed, with secrets masked. @throws ShoalError not-found, not-ready */
    diffDeploy(name: string, number: number): StackDiff;
    /** Computes what a rollback would do. @throws ShoalError not-found */
    planRollback(name: string, to: number | undefined, context: PlanContext): Promise<StackPlan>;
    /** Returns the command that repeats an earlier deploy. @throws ShoalError not-found, invalid-request */
    rollbackCommand(
      name: string,
      to: number | undefined,
      context: PlanContext,
      options?: Pick<StackRequest, 'healthyDeadlineMs' | 'acceptedRisks'>,
    ): Promise<CommandOf<'stack.deploy'>>;
  };
}

export type StacksPlatform = StacksApi & OperationsPlatform;
