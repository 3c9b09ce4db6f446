import type { StackPlan } from '../../../protocol/schemas/stacks/stack.ts';
import { planRemarks } from '../../../protocol/stacks/plan-remarks.ts';
import { type ConfirmFlags, confirm } from '../flags/confirm.ts';
import type { Session } from '../session.ts';
import { printableLine } from '../view/format.ts';
import { reviewLines } from '../view/stack-review.ts';
import { stackPlanLines } from '../view/stacks.ts';
import { printNotices } from './print-notices.ts';

export function printPlan(session: Session, plan: StackPlan): void {
  if (session.options.json) session.jsonLine(plan);
  else if (!session.options.quiet && plan.apps.length > 0)
    session.lines([...stackPlanLines(plan, session.paint), ...reviewLines(plan, session.paint)]);
  printNotices(session, planRemarks(plan));
}

/** Prints the differences and notices of a plan to stderr, for commands whose stdout has only the operation. */
export function printPlanAside(session: Session, plan: StackPlan): void {
  for (const line of reviewLines(plan, session.paint).slice(1)) session.info(line);
  printNotices(session, planRemarks(plan));
}

/**
 * Asks before a plan removes a route, an app or a mount, makes an unsafe change, or gives a foreign source new access.
 *
 * @returns the `acceptedRisks` of the request
 * @throws CliError with exit code 2 if the plan is not confirmed
 */
export async function confirmPlan(
  session: Session,
  flags: ConfirmFlags,
  stack: string,
  { risks }: StackPlan,
): Promise<string[] | undefined> {
  const losses = (risks ?? []).flatMap(({ needsConfirmation, detail }) =>
    needsConfirmation ? `  ${printableLine(detail)}` : [],
  );
  const question = `This change to stack ${stack} needs your confirmation`;
  // -q and --json hide the warnings of the plan.
  const isHidden = session.options.quiet || session.options.json;
  const text = isHidden ? [`${question}:`, ...losses].join('\n') : `${question}, because of the warnings above.`;
  if (losses.length > 0 || flags.confirm !== undefined) await confirm(session, flags, stack, text);
  return risks?.map(({ id }) => id);
}
