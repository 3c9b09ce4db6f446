import { logForwards } from '../../../../protocol/schemas/inspection/log-forward.ts';
import { useApps, useStacks } from '../../../store/lists.ts';
import { t } from '../../../text/text.ts';
import { ChoiceField } from '../../../ui/text-field.tsx';
import type { ControlProps } from '../resources/field-controls.tsx';
import { ResourcePanel } from '../resources/resource-panel.tsx';

/** Forwarding progress has no change notifications, so it is polled. Each request queries every host. */
const POLL_MS = 3_000;

/** Lists the log forwards, and the status on each host of the one that the URL selects. */
export const ForwardsTab = () => (
  <div class="column">
    <ResourcePanel kind={logForwards} pollMs={POLL_MS} controls={{ stack: ScopeField, app: null }} />
  </div>
);

/** Selects all apps, a stack or one app. A deleted stack or app stays selected until the user changes it. */
function ScopeField({ draft, onDraft }: ControlProps) {
  const { value: stacks = [] } = useStacks();
  const { value: apps = [] } = useApps();
  const scope = [draft.stack, draft.app].filter(Boolean).join('/');
  const known = [...stacks.map(({ name }) => name), ...apps.map(({ stack, name }) => `${stack}/${name}`)].sort();
  const all = scope === '' || known.includes(scope) ? known : [scope, ...known];
  return (
    <ChoiceField
      label={t('forward.logs')}
      value={scope}
      choices={[
        { value: '', label: t('forward.all') },
        ...all.map((value) => ({ value, label: value.includes('/') ? value : t('forward.allOf', { stack: value }) })),
      ]}
      onChoice={(chosen) => onDraft({ stack: chosen.split('/')[0], app: chosen.split('/')[1] })}
    />
  );
}
