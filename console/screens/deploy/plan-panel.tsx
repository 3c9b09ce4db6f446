import { t } from '../../text/text.ts';
import { Panel } from '../../ui/panel.tsx';
import { Status } from '../../ui/status.tsx';
import type { Faults } from './check.ts';
import type { Unread } from './draft.ts';
import { pointerOf } from './form-fields.tsx';
import { PlanView } from './plan-view.tsx';
import type { Planned } from './use-plan.ts';

interface PlanPanelProps {
  readonly planned: Planned;
  readonly faults: Faults;
  /** The YAML syntax error, if there is one. */
  readonly broken: string | undefined;
  readonly unread: Unread;
  readonly wasTried: boolean;
}

/** Shows the request's validation errors, or its deployment plan if it is valid. */
export function PlanPanel({ planned, faults, broken, unread, wasTried }: PlanPanelProps) {
  const isFaulty = broken !== undefined || unread.size > 0 || faults.size > 0;
  const unreadable = [...unread].map((field) => [pointerOf(field), t('form.unreadable')] as const);
  const shown = wasTried ? new Map([...faults, ...unreadable]) : new Map(unreadable);
  return (
    <Panel title={t('plan.title')}>
      <div class="stack-tight wrap" aria-live="polite">
        {broken !== undefined && <Status tone="bad">{broken}</Status>}
        {shown.size > 0 && broken === undefined && (
          <ul class="stack-tight">
            {[...shown].map(([pointer, words]) => (
              <li key={pointer} class="wrap">
                <Status tone="bad">
                  <code>{pointer === '' ? '/' : pointer}</code>
                </Status>{' '}
                {words}
              </li>
            ))}
          </ul>
        )}
        {isFaulty && !wasTried && shown.size === 0 && <p class="muted">{t('plan.fill')}</p>}
        {!isFaulty && <PlanView planned={planned} />}
      </div>
    </Panel>
  );
}
