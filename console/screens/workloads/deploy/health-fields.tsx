import { t } from '../../../text/text.ts';
import { Collapsible } from '../../../ui/collapsible.tsx';
import type { Form } from './draft.ts';
import { type FieldsProps, fieldsOf } from './form-fields.tsx';

const kinds = ['image', 'http', 'tcp', 'command', 'none'] as const;

/** Edits the health check. */
export function HealthFields(props: FieldsProps) {
  const { form } = props;
  const { input, area, choice, hasError } = fieldsOf(props);
  const timing: typeof input = (field, label, hint, placeholder) =>
    form.health === 'image' ? input(field, label, 'deploy.healthImageHint') : input(field, label, hint, placeholder);
  return (
    <Collapsible
      title={t('deploy.health')}
      summary={describe(form)}
      hasError={hasError(
        ...(['healthPort', 'healthPath', 'healthCommand', 'healthInterval', 'healthTimeout'] as const),
        ...(['healthRetries', 'healthStart'] as const),
      )}
    >
      <div class="form-grid">
        {choice(
          'health',
          'deploy.health',
          'deploy.healthHint',
          kinds.map((kind) => ({ value: kind, label: t(`deploy.health.${kind}`) })),
        )}
        {(form.health === 'http' || form.health === 'tcp') &&
          input('healthPort', 'deploy.healthPort', 'deploy.healthPortHint', '80')}
        {form.health === 'http' && input('healthPath', 'deploy.healthPath', 'deploy.healthPathHint', '/healthz')}
        {form.health === 'command' && area('healthCommand', 'deploy.healthCommand', 'deploy.argumentsHint', 3)}
        {form.health !== 'none' && (
          <>
            {timing('healthInterval', 'deploy.healthInterval', 'deploy.healthIntervalHint', '2s')}
            {timing('healthTimeout', 'deploy.healthTimeout', 'deploy.healthTimeoutHint', '5s')}
            {timing('healthRetries', 'deploy.healthRetries', 'deploy.healthRetriesHint', '3')}
            {timing('healthStart', 'deploy.healthStart', 'deploy.healthStartHint', '0s')}
          </>
        )}
      </div>
    </Collapsible>
  );
}

function describe({ health, healthPort, healthPath }: Form): string {
  const kind = t(`deploy.health.${health}`);
  if (health === 'http') return `${kind} :${healthPort}${healthPath || '/'}`;
  return health === 'tcp' ? `${kind} :${healthPort}` : kind;
}
