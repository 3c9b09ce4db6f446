import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { StackPlan } from '../../../../protocol/schemas/stacks/stack.ts';
import { planRemarks } from '../../../../protocol/stacks/plan-remarks.ts';
import { isNameTaken } from '../../../../protocol/stacks/stack-parts.ts';
import { call } from '../../../api/client.ts';
import { nameTaken, problemOf, problemOfNew, unlessMissing } from '../../../api/problem.ts';
import { useStacks } from '../../../store/lists.ts';
import { goTo } from '../../../store/router.ts';
import { newText } from '../../../text/new-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { t } from '../../../text/text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { Status } from '../../../ui/status.tsx';
import { startedDeploys } from '../../foundation/operations/started-deploys.ts';
import { isDeployable, type Review } from '../deploys/review.ts';
import { ReviewView } from '../deploys/review-dialog.tsx';
import { usePlanConfirmation } from '../deploys/use-plan-confirmation.tsx';

interface LaunchOptions {
  /** The form's values. A plan is outdated once they are replaced. */
  readonly input: unknown;
  /** The name of the stack, if it must not have a source yet. */
  readonly newName: string | undefined;
  /** A first deploy starts without a review, unless its plan needs a decision. */
  readonly isFirst: boolean;
  readonly isValid: boolean;
  /** The label of the only button, while `load` prepares something and returns no plan. */
  readonly action?: string | undefined;
  readonly load: () => Promise<Review | undefined>;
  /** Runs when the user selects Deploy, never for a plan alone. If it returns true, the input is planned again. */
  readonly addDatabase?: ((review: Review) => Promise<boolean>) | undefined;
  /** Is called once the deploy has started. It may return the link to the form in which the user can retry it. */
  readonly onStart: () => string | undefined;
}

const hasNotice = (plan: StackPlan | undefined, code: string): boolean =>
  plan?.notices.some(({ codedDetail }) => codedDetail?.code === code) ?? false;

const existingApps = ({ apps }: StackPlan) => apps.flatMap(({ name, change }) => (change === 'create' ? [] : name));

const needsReview = (review: Review): boolean =>
  !isDeployable(review) ||
  (review.plan.risks ?? []).length + existingApps(review.plan).length > 0 ||
  review.plan.notices.some(({ codedDetail }) => codedDetail?.code.startsWith('traps.')) ||
  hasNotice(review.plan, 'loader.unset-variable');

/** Plans and deploys the input of a stack's form, and opens its progress. Render `footer` at the end of the form. */
export function useLaunch({ input, newName, isFirst, isValid, action, load, addDatabase, onStart }: LaunchOptions) {
  const [result, setResult] = useState<{ input: unknown; review?: Review | undefined; problem?: Problem }>();
  const [busy, setBusy] = useState<'planning' | 'addingDatabase' | 'starting'>();
  const isTaken = useStacks().value?.some((stack) => stack.name === newName && isNameTaken(stack)) ?? false;
  const { review, problem } = result ?? {};
  // An outdated plan stays visible, so that the user can work through its errors.
  const isOutdated = result?.input !== input;
  const ready = !isOutdated && !addDatabase && review !== undefined && isDeployable(review) ? review : undefined;
  const { isConfirmed, acceptedRisks, field } = usePlanConfirmation(ready?.plan);
  const buttons = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (result !== undefined) buttons.current?.scrollIntoView({ block: 'nearest' });
  }, [result]);

  // The list of stacks can be behind, and a repository can take minutes to read.
  const checkName = async (): Promise<void> => {
    if (!newName) return;
    const found = await unlessMissing(call('getStack', { params: { stack: newName } }));
    if (found && !found.bin && isNameTaken(found)) throw nameTaken(newName);
  };
  const start = async (planned: Review, accepted: string[]): Promise<void> => {
    setBusy('starting');
    await checkName();
    const link = await planned.deploy(accepted);
    startedDeploys.save(link, { notices: planRemarks(planned.plan), retryLink: onStart() });
    goTo(link);
  };
  const plan = async (isDeploy: boolean): Promise<void> => {
    await checkName();
    let planned = await load();
    if (isDeploy && planned && addDatabase) {
      setBusy('addingDatabase');
      if (await addDatabase(planned)) planned = await load();
    }
    if (isDeploy && isFirst && planned && !needsReview(planned)) await start(planned, []);
    else setResult({ input, review: planned });
  };
  const canPlan = busy === undefined && isValid && !isTaken;
  const canDeploy = canPlan && (ready ? isConfirmed : isFirst || (action ?? addDatabase) !== undefined);
  const run = (work: () => Promise<void>) => (event: Event) => {
    event.preventDefault();
    setBusy('planning');
    work()
      .catch((error: unknown) => setResult({ input, problem: newName ? problemOfNew(error) : problemOf(error) }))
      .finally(() => setBusy(undefined));
  };
  const deploy = run(() => (ready ? start(ready, acceptedRisks) : plan(true)));
  const replaced = newName && review ? existingApps(review.plan) : [];
  const footer = (
    <>
      {review !== undefined && (
        <Panel title={t('plan.title')}>
          <div class="column-tight" aria-live="polite">
            {isOutdated && <p class="muted">{isFirst ? newText('planOutdated') : stackText('planOutdated')}</p>}
            {replaced.length > 0 && <p class="note wrap">{newText('replaces', { names: replaced.join(', ') })}</p>}
            <ReviewView review={review} />
          </div>
        </Panel>
      )}
      {problem !== undefined && <ProblemBox problem={problem} />}
      {field}
      <div ref={buttons} class="row new-buttons">
        <button
          type={isFirst ? 'submit' : 'button'}
          class="primary"
          disabled={!canDeploy}
          onClick={isFirst ? undefined : deploy}
        >
          {action ?? t('deploy.action')}
        </button>
        {action === undefined && (
          <button
            type={isFirst ? 'button' : 'submit'}
            disabled={!canPlan}
            onClick={isFirst ? run(() => plan(false)) : undefined}
          >
            {stackText('plan')}
          </button>
        )}
        <span role="status">{busy && <Status tone="busy">{newText(busy)}</Status>}</span>
      </div>
    </>
  );
  return {
    review,
    footer,
    hasClash: hasNotice(review?.plan, 'stacks.clash'),
    submit: isFirst ? deploy : run(() => plan(false)),
  };
}
