import { exitCodes } from '../../../protocol/errors.ts';
import type { StackPlan } from '../../../protocol/schemas/stacks/stack.ts';
import type { ConfirmFlags } from '../flags/confirm.ts';
import { type DetachFlag, followOperation } from '../flags/detach.ts';
import { parseName } from '../parse/values.ts';
import type { Session } from '../session.ts';
import { confirmPlan, printPlan, printPlanAside } from './confirm-plan.ts';

export type PlanFlags = ConfirmFlags & DetachFlag & { readonly dryRun?: boolean };

/** Prints a plan, and returns whether the command goes on. */
export function showPlan(session: Session, { dryRun }: PlanFlags, plan: StackPlan): boolean {
  const isRefused = plan.notices.some(({ level }) => level === 'error');
  (dryRun ? printPlan : printPlanAside)(session, plan);
  if (isRefused) session.exitCode = exitCodes.failed;
  if (isRefused || dryRun) session.info('nothing was deployed');
  return !isRefused && !dryRun;
}

/** Runs `shoal stack rollback`, and `shoal rollback` for a stack. */
export async function rollBackStack(
  session: Session,
  flags: PlanFlags & { readonly to?: number; readonly healthyDeadline?: number },
  [name = '']: readonly string[],
): Promise<void> {
  const params = { stack: parseName(name, 'stack') };
  const body = { to: flags.to, healthyDeadlineMs: flags.healthyDeadline };
  const api = await session.api();
  const plan = await api.call('planStackRollback', { params, body, isSafeToRetry: true });
  if (!showPlan(session, flags, plan)) return;
  const confirmed = { to: plan.deploy, acceptedRisks: await confirmPlan(session, flags, params.stack, plan) };
  const response = await api.send('rollbackStack', { params, body: { ...body, ...confirmed } });
  await followOperation(session, flags, response, `stack ${params.stack} rolled back to deploy ${plan.deploy}`);
}
