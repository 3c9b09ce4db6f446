import { t } from '../../../text/text.ts';
import { type FieldsProps, fieldsOf } from './form-fields.tsx';

interface Props extends FieldsProps {
  /** The labels of the default options. */
  readonly defaultLabels: { readonly strategy: string; readonly onFailure: string };
}

/** Edits a rollout policy, either for one deployment or as an app's default. */
export function PolicyFields({ defaultLabels, ...props }: Props) {
  const { input, choice } = fieldsOf(props);
  return (
    <>
      {choice('strategy', 'rollout.strategy', 'deploy.strategyHint', [
        { value: '', label: defaultLabels.strategy },
        { value: 'rolling', label: t('rollout.strategy.rolling') },
        { value: 'blue-green', label: t('rollout.strategy.blue-green') },
      ])}
      {input('batch', 'rollout.batch', 'deploy.batchHint')}
      {input('maxUnavailable', 'deploy.maxUnavailable', 'deploy.maxUnavailableHint')}
      {input('maxSurge', 'deploy.maxSurge', 'deploy.maxSurgeHint')}
      {input('minHealthy', 'deploy.minHealthy', 'deploy.minHealthyHint', '2s')}
      {input('healthyDeadline', 'deploy.healthyDeadline', 'deploy.healthyDeadlineHint', '5m')}
      {input('progressDeadline', 'deploy.progressDeadline', 'deploy.progressDeadlineHint', '10m')}
      {choice('onFailure', 'deploy.onFailure', 'deploy.onFailureHint', [
        { value: '', label: defaultLabels.onFailure },
        { value: 'rollback', label: t('deploy.onFailure.rollback') },
        { value: 'pause', label: t('deploy.onFailure.pause') },
      ])}
    </>
  );
}
