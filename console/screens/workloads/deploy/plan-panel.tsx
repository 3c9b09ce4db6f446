import { formatField } from '../../../format/name.ts';
import { t } from '../../../text/text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import type { UnparsedFields } from './draft.ts';
import { pointerOf } from './form-fields.tsx';
import { PlanView } from './plan-view.tsx';
import type { PlanResult } from './use-plan.ts';
import type { FieldErrors } from './validate.ts';

interface PlanPanelProps {
  readonly planned: PlanResult;
  readonly errors: FieldErrors;
  /** The YAML syntax error, if there is one. */
  readonly yamlError: string | undefined;
  readonly unparsed: UnparsedFields;
  readonly wasSubmitted: boolean;
}

/** Shows the request's validation errors, or its deployment plan if it is valid. */
export function PlanPanel({ planned, errors, yamlError, unparsed, wasSubmitted }: PlanPanelProps) {
  const hasError = yamlError !== undefined || unparsed.size > 0 || errors.size > 0;
  const unreadable = [...unparsed].map((field) => [pointerOf(field), t('form.invalid')] as const);
  const shown = wasSubmitted ? new Map([...errors, ...unreadable]) : new Map(unreadable);
  return (
    <Panel title={t('plan.title')}>
      <div class="column-tight wrap" aria-live="polite">
        {yamlError !== undefined && <Status tone="bad">{yamlError}</Status>}
        {shown.size > 0 && yamlError === undefined && (
          <ul class="column-tight">
            {[...shown].map(([pointer, text]) => (
              <li key={pointer} class="wrap">
                <Status tone="bad" title={pointer}>
                  {formatField(pointer)}
                </Status>{' '}
                {text}
              </li>
            ))}
          </ul>
        )}
        {hasError && !wasSubmitted && shown.size === 0 && <p class="muted">{t('plan.fill')}</p>}
        {!hasError && <PlanView planned={planned} />}
      </div>
    </Panel>
  );
}
