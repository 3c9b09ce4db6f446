import { t } from '../../../text/text.ts';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { PairRows } from '../fields/common-rows.tsx';
import type { Form } from './draft.ts';
import { type FieldsProps, fieldsOf } from './form-fields.tsx';
import { PolicyFields } from './policy-fields.tsx';

/** Edits how this version replaces the running replicas. */
export function RolloutFields(props: FieldsProps) {
  const { form } = props;
  const { input, bind, choice, hasError } = fieldsOf(props);
  return (
    <Collapsible
      title={t('deploy.rollout')}
      summary={describe(form)}
      hasError={hasError(
        ...(['canary', 'batch', 'maxUnavailable', 'maxSurge', 'minHealthy'] as const),
        ...(['healthyDeadline', 'progressDeadline', 'canaryWeight', 'canaryHeader', 'canaryCookie'] as const),
      )}
    >
      <div class="form-grid">
        <PolicyFields
          {...props}
          defaultLabels={{ strategy: t('deploy.appDefault'), onFailure: t('deploy.appDefault') }}
        />
        {form.strategy === 'blue-green' &&
          choice('hold', 'deploy.hold', 'deploy.holdHint', [
            { value: '', label: t('deploy.hold.no') },
            { value: 'hold', label: t('deploy.hold.yes') },
          ])}
        {input('canary', 'deploy.canary', 'deploy.canaryHint')}
        {input('canaryWeight', 'traffic.weight', 'traffic.weightHint')}
        <PairRows {...bind('canaryHeader', 'traffic.header', 'traffic.matchHint')} isSingle isValueOptional />
        <PairRows {...bind('canaryCookie', 'traffic.cookie', 'traffic.matchHint')} isSingle isValueOptional />
      </div>
    </Collapsible>
  );
}

function describe({ strategy, canary, batch, onFailure }: Form): string {
  const parts = [
    strategy && t(`rollout.strategy.${strategy}`),
    canary.trim() === '' ? '' : t('deploy.canaryFirst', { count: canary.trim() }),
    batch.trim() === '' ? '' : t('deploy.batchOf', { count: batch.trim() }),
    onFailure === '' ? '' : t(`deploy.onFailure.${onFailure}`),
  ].filter((part) => part !== '');
  return parts.join(' · ') || t('deploy.appDefault');
}
