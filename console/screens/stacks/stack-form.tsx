import { useEffect, useState } from 'preact/hooks';
import type { Problem } from '../../../protocol/schemas/common.ts';
import type { StackPlan } from '../../../protocol/schemas/stack.ts';
import { call } from '../../api/client.ts';
import { problemOf } from '../../api/problem.ts';
import { DraftStore } from '../../store/draft-store.ts';
import { linkTo } from '../../store/link.ts';
import { goTo } from '../../store/router.ts';
import { stackText } from '../../text/stack-text.ts';
import { t } from '../../text/text.ts';
import { PageHead, Panel } from '../../ui/panel.tsx';
import { ProblemBox } from '../../ui/problem-box.tsx';
import { newDraft, requestOf, type StackDraft } from './stack-draft.ts';
import { FileFields, OptionFields, SourceFields } from './stack-fields.tsx';
import { StackPlanView } from './stack-plan-view.tsx';
import { usePlanConfirmation } from './use-plan-confirmation.tsx';

/** The input by stack name, for a retry or redeploy. The mesh does not store Compose files. */
const drafts = new DraftStore<StackDraft>();

/** Deploys a Compose file after the user has seen its plan. `name` is empty for a new stack. */
export function StackForm({ name }: { readonly name: string }) {
  const [draft, setDraft] = useState(() => drafts.find(name) ?? newDraft(name));
  const [result, setResult] = useState<{ draft: StackDraft; plan?: StackPlan; problem?: Problem }>();
  const [isBusy, setBusy] = useState(false);
  useEffect(() => drafts.save(name, { ...draft, name: name || draft.name }), [draft]);
  const onChange = (change: Partial<StackDraft>): void => setDraft((before) => ({ ...before, ...change }));
  const body = requestOf(draft);
  const params = { group: draft.name };
  // An outdated plan stays visible, so that the user can work through its errors.
  const isOutdated = result?.draft !== draft;
  const canDeploy = !isOutdated && result.plan?.notices.every(({ level }) => level !== 'error') === true;
  const { isConfirmed, acceptedRisks, field } = usePlanConfirmation(canDeploy ? result.plan : undefined);

  const send = async (action: 'plan' | 'deploy'): Promise<void> => {
    if (body === undefined) return;
    setBusy(true);
    try {
      if (action === 'plan') return setResult({ draft, plan: await call('planStack', { params, body }) });
      const { id } = await call('deployStack', { params, body: { ...body, acceptedRisks } });
      drafts.discard(name);
      drafts.save(draft.name, draft);
      goTo(linkTo(['operations', id]));
    } catch (error) {
      setResult({ draft, problem: problemOf(error) });
    } finally {
      setBusy(false);
    }
  };

  return (
    <>
      <PageHead crumbs={<a href={linkTo(['stacks'])}>{t('nav.stacks')}</a>} title={stackText('deploy')} />
      <form
        class="deploy"
        onSubmit={(event) => {
          event.preventDefault();
          void send('plan');
        }}
      >
        <div class="stack">
          {name !== '' && <p class="note">{stackText('redeployHint')}</p>}
          <SourceFields draft={draft} onChange={onChange} />
          <FileFields draft={draft} onChange={onChange} />
          <OptionFields draft={draft} onChange={onChange} />
        </div>
        <aside class="stack">
          <Panel title={t('plan.title')}>
            <div class="stack-tight" aria-live="polite">
              {isOutdated && <p class="muted">{stackText(result === undefined ? 'planHint' : 'planOutdated')}</p>}
              {result?.plan !== undefined && <StackPlanView plan={result.plan} />}
              {result?.problem !== undefined && <ProblemBox problem={result.problem} />}
            </div>
          </Panel>
          {field}
          <button type="submit" class={canDeploy ? undefined : 'primary'} disabled={isBusy || body === undefined}>
            {isBusy ? t('state.working') : stackText('plan')}
          </button>
          <button
            type="button"
            class={canDeploy ? 'primary' : undefined}
            disabled={isBusy || !canDeploy || !isConfirmed}
            onClick={() => void send('deploy')}
          >
            {t('deploy.action')}
          </button>
        </aside>
      </form>
    </>
  );
}
