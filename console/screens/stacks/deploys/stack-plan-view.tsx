import type { StackPlan } from '../../../../protocol/schemas/stacks/stack.ts';
import { planRemarks } from '../../../../protocol/stacks/plan-remarks.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { formatImage } from '../../../format/image.ts';
import { stackText } from '../../../text/stack-text.ts';
import { t } from '../../../text/text.ts';
import { MessageText } from '../../../ui/message-text.tsx';
import { Status } from '../../../ui/status.tsx';
import { FieldChanges } from './field-changes.tsx';

const levels = ['error', 'warning', 'note'] as const;
const tones = { error: 'bad', warning: 'warn', note: 'idle' } as const;

/** Shows the notices of a plan, errors first, and what happens to each app. */
export function StackPlanView({ plan }: { readonly plan: StackPlan }) {
  const { apps, diff = [], overrides = [] } = plan;
  const notices = planRemarks(plan);
  const changesOf = (name: string | undefined) => (
    <>
      <FieldChanges changes={diff.filter(({ app }) => app === name)} />
      {overrides
        .filter(({ app }) => app === name)
        .map(({ field, outcome }) => (
          <p key={field} class="muted small">
            {stackText(`override.${outcome}`, { field })}
          </p>
        ))}
    </>
  );
  const sorted = levels.flatMap((level) => notices.filter((notice) => notice.level === level));
  return (
    <ul class="plan">
      {sorted.map(({ level, at, ...notice }, index) => (
        <li key={index}>
          <div class="nowrap">
            <Status tone={tones[level]}>{stackText(`level.${level}`)}</Status>
          </div>
          <div class="wrap">
            {at !== undefined && <code>{`${at.file}${at.line > 0 ? `:${at.line}` : ''} ${at.key}`}</code>}
            <p>
              <MessageText of={notice} />
            </p>
          </div>
        </li>
      ))}
      {apps.map(({ name, change, mode, image, replicas, urls }) => (
        <li key={name}>
          <span class={change === 'unchanged' ? 'muted' : undefined}>{stackText(`change.${change}`)}</span>
          <div class="wrap">
            <strong>{name}</strong>{' '}
            <span class="muted small">
              {formatImage(image)} · {isJob({ mode }) ? t('app.job') : t('plan.gets', { count: replicas })}
            </span>
            {urls.map((url) => (
              <p key={url} class="small">
                {url}
              </p>
            ))}
            {changesOf(name)}
          </div>
        </li>
      ))}
      {[...diff, ...overrides].some(({ app }) => app === undefined) && (
        <li>
          <span>{stackText('one')}</span>
          <div class="wrap">{changesOf(undefined)}</div>
        </li>
      )}
    </ul>
  );
}
