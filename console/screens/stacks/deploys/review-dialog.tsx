import type { ComponentChildren } from 'preact';
import { useAsync } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { sourceText } from '../../../text/source-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { ChangeList } from '../changes/change-list.tsx';
import { useConflict } from '../changes/use-conflict.tsx';
import { Commit } from './git/push-status.tsx';
import { isDeployable, type Review } from './review.ts';
import { StackPlanView } from './stack-plan-view.tsx';
import { usePlanConfirmation } from './use-plan-confirmation.tsx';

interface ReviewDialogProps {
  readonly title: string;
  readonly action?: string;
  readonly isWide?: boolean;
  readonly load: () => Promise<Review>;
  readonly children?: ComponentChildren;
}

/** Shows a plan, deploys it once the user has confirmed its risks, and opens its progress. */
export function ReviewDialog({
  title,
  action = t('deploy.action'),
  isWide = false,
  load,
  children,
}: ReviewDialogProps) {
  const result = useAsync(title, load);
  const { value: review } = result;
  const { isConfirmed, acceptedRisks, field } = usePlanConfirmation(review?.plan);
  const conflict = useConflict(review?.conflict);
  return (
    <ActionDialog
      isWide={isWide}
      title={title}
      action={action}
      canSubmit={review !== undefined && isDeployable(review) && isConfirmed && conflict.isAccepted}
      onSubmit={async () => review && goTo(await review.deploy(acceptedRisks))}
    >
      {children}
      {conflict.field}
      {review?.changes && <ChangeList changes={review.changes} />}
      <ResourceView of={result}>{(loaded) => <ReviewView review={loaded} />}</ResourceView>
      {field}
    </ActionDialog>
  );
}

/** Shows a plan, after the commit that it is for and the services that must be built. */
export function ReviewView({ review: { plan, git } }: { readonly review: Review }) {
  const built = git?.builds.flatMap(({ services, isNeeded }) => (isNeeded ? services : [])) ?? [];
  return (
    <div class="column-tight">
      {git !== undefined && <Commit of={git} />}
      {git?.headCommit && <p class="note">{sourceText('keepsCommit', { commit: git.headCommit.slice(0, 7) })}</p>}
      {built.length > 0 && <p class="muted">{sourceText('willBuild', { services: built.join(', ') })}</p>}
      <StackPlanView plan={plan} />
    </div>
  );
}
