import type { StackPlan } from '../../../protocol/schemas/stack.ts';
import { linkTo } from '../../store/link.ts';
import { useAsync } from '../../store/resource.ts';
import { goTo } from '../../store/router.ts';
import { ActionDialog } from '../../ui/dialog.tsx';
import { ResourceView } from '../../ui/resource-view.tsx';
import { StackPlanView } from './stack-plan-view.tsx';
import { usePlanConfirmation } from './use-plan-confirmation.tsx';

interface PlanDialogProps {
  readonly title: string;
  readonly action: string;
  readonly description: string;
  readonly loadPlan: () => Promise<StackPlan>;
  readonly deploy: (acceptedRisks: string[]) => Promise<{ readonly id: string }>;
}

/** Shows a plan, deploys it once it is confirmed, and opens the operation. */
export function PlanDialog({ title, action, description, loadPlan, deploy }: PlanDialogProps) {
  const plan = useAsync(title, loadPlan);
  const { isConfirmed, acceptedRisks, field } = usePlanConfirmation(plan.value);
  return (
    <ActionDialog
      title={title}
      action={action}
      canSubmit={isConfirmed && plan.value?.notices.every(({ level }) => level !== 'error') === true}
      onSubmit={async () => goTo(linkTo(['operations', (await deploy(acceptedRisks)).id]))}
    >
      <p>{description}</p>
      <ResourceView of={plan}>{(value) => <StackPlanView plan={value} />}</ResourceView>
      {field}
    </ActionDialog>
  );
}
