import type { StackDrills } from '../../../../protocol/schemas/data/drill.ts';

export interface DrillsApi {
  readonly drills: {
    /** Lists the stacks that have a schedule or a drill. */
    stacks(): string[];
    /** Returns the schedule of a stack, and the drills that ran while it had its current owner. */
    of(stack: string): StackDrills;
  };
}
