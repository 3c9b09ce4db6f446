import { t } from '../../text/text.ts';
import { CheckField } from '../../ui/check-field.tsx';
import { Collapsible } from '../../ui/collapsible.tsx';
import type { Form } from './draft.ts';
import { type FieldsProps, fieldsOf } from './form-fields.tsx';

/** Edits the placement rules: constraints, affinity, spread, the limit per host and the priority. */
export function PlacementFields(props: FieldsProps) {
  const { input, area, choice, hasError } = fieldsOf(props);
  return (
    <Collapsible
      title={t('deploy.placement')}
      summary={describe(props.form)}
      hasError={hasError('constraints', 'affinity', 'spread', 'maxPerHost', 'priority')}
    >
      <div class="form-grid">
        {area('constraints', 'deploy.constraints', 'deploy.constraintsHint', 3)}
        {area('affinity', 'deploy.affinity', 'deploy.affinityHint', 2)}
        {area('spread', 'deploy.spread', 'deploy.spreadHint', 2)}
        {input('maxPerHost', 'deploy.maxPerHost', 'deploy.maxPerHostHint')}
        {choice('priority', 'deploy.priority', 'deploy.priorityHint', [
          { value: 'critical', label: t('deploy.priority.critical') },
          { value: '', label: t('deploy.priority.normal') },
          { value: 'batch', label: t('deploy.priority.batch') },
        ])}
        <CheckField
          label={t('deploy.allowWorkers')}
          isChecked={props.form.allowWorkers === 'on'}
          onCheck={(isOn) => props.onChange({ allowWorkers: isOn ? 'on' : '' })}
        />
      </div>
    </Collapsible>
  );
}

function describe({ constraints, affinity, spread, maxPerHost, priority }: Form): string {
  const parts = [
    ...`${constraints}\n${affinity}`.split('\n'),
    spread.trim() === '' ? '' : t('deploy.spreadOver', { labels: spread.trim().replaceAll('\n', ', ') }),
    maxPerHost.trim() === '' ? '' : t('deploy.atMostPerHost', { count: maxPerHost.trim() }),
    priority && t(`deploy.priority.${priority}`),
  ].filter((part) => part.trim() !== '');
  return parts.join(' · ') || t('deploy.placement.default');
}
