import { affinity, spread } from '../../../format/row-formats.ts';
import { lines } from '../../../format/rules.ts';
import { useApps } from '../../../store/lists.ts';
import { fieldText } from '../../../text/field-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { ConstraintRows, useHostLabels } from '../fields/common-rows.tsx';
import { LineRows } from '../fields/rows.tsx';
import type { Form } from './draft.ts';
import { type FieldsProps, fieldsOf } from './form-fields.tsx';

const affinityRules = ['with', 'with!', 'apart', 'apart!', 'near'] as const;

/** Edits the placement rules: constraints, affinity, spread, the limit per host and the priority. */
export function PlacementFields({ stack, ...props }: FieldsProps & { readonly stack: string }) {
  const labels = useHostLabels();
  const apps = useApps().value?.map((app) => (app.stack === stack ? app.name : `${app.stack}/${app.name}`));
  const { input, bind, choice, hasError } = fieldsOf(props);
  return (
    <Collapsible
      title={t('deploy.placement')}
      summary={describe(props.form)}
      hasError={hasError('constraints', 'affinity', 'spread', 'maxPerHost', 'priority')}
    >
      <div class="form-grid">
        <ConstraintRows {...bind('constraints', 'deploy.constraints')} />
        <LineRows
          {...bind('affinity', 'deploy.affinity')}
          add={fieldText('addRule')}
          format={affinity}
          newRow={{ rule: 'with' }}
          columns={() => [
            {
              key: 'rule',
              label: fieldText('rule'),
              choices: affinityRules.map((value) => ({ value, label: fieldText(`affinity.${value}`) })),
            },
            { key: 'app', label: t('app.one'), suggestions: apps, isRequired: true },
          ]}
        />
        <LineRows
          {...bind('spread', 'deploy.spread')}
          add={fieldText('addRule')}
          format={spread}
          columns={({ label = '', value, weight }) => [
            {
              key: 'label',
              label: fieldText('hostLabel'),
              suggestions: [...labels.keys()].sort(),
              placeholder: 'zone',
              isRequired: true,
            },
            {
              key: 'value',
              label: fieldText('value'),
              suggestions: labels.get(label),
              placeholder: fieldText('evenly'),
              isRequired: Boolean(weight),
            },
            { key: 'weight', label: fieldText('weight'), isRequired: Boolean(value), isNarrow: true },
          ]}
        />
        {input('maxPerHost', 'deploy.maxPerHost', 'deploy.maxPerHostHint')}
        {choice('priority', 'deploy.priority', 'deploy.priorityHint', [
          { value: 'critical', label: t('deploy.priority.critical') },
          { value: '', label: t('deploy.priority.normal') },
          { value: 'batch', label: t('deploy.priority.batch') },
        ])}
        {props.form.priority !== '' && <FeatureLabel of="priorities" />}
        <CheckField
          label={t('deploy.allowWorkers')}
          isChecked={props.form.allowWorkers === 'on'}
          onCheck={(isOn) => props.onChange({ allowWorkers: isOn ? 'on' : '' })}
        />
      </div>
    </Collapsible>
  );
}

function describe({ constraints, affinity, maxPerHost, priority, ...form }: Form): string {
  const labels = new Set(lines(form.spread).map((line) => spread.read(line).label));
  const parts = [
    ...`${constraints}\n${affinity}`.split('\n'),
    labels.size === 0 ? '' : t('deploy.spreadOver', { labels: [...labels].join(', ') }),
    maxPerHost.trim() === '' ? '' : t('deploy.atMostPerHost', { count: maxPerHost.trim() }),
    priority && t(`deploy.priority.${priority}`),
  ].filter((part) => part.trim() !== '');
  return parts.join(' · ') || t('deploy.placement.default');
}
