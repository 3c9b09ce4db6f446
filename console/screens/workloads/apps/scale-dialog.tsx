import { useState } from 'preact/hooks';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useApp } from '../../../store/lists.ts';
import { goTo } from '../../../store/router.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Field } from '../../../ui/field.tsx';
import { PlanView } from '../deploy/plan-view.tsx';
import { usePlan } from '../deploy/use-plan.ts';

interface ScaleDialogProps {
  readonly name: { readonly stack: string; readonly app: string };
  readonly deployment: Deployment;
  /** The initial value of the field. */
  readonly replicas: number;
  /** Default: opens the operation's page. */
  readonly onStarted?: (operationId: string) => void;
}

const REPLICAS_MAX = 1_000;

const openOperation = (id: string): void => goTo(linkTo(['operations', id]));

/** Asks for the replica count, and previews where new replicas would be placed. */
export function ScaleDialog({ name, deployment: shown, replicas, onStarted = openOperation }: ScaleDialogProps) {
  const { value: app } = useApp(name);
  const deployment = app?.deployments.find(({ cluster }) => cluster === shown.cluster) ?? shown;
  const [text, setText] = useState(String(replicas));
  const wanted = /^\d{1,4}$/.test(text) && Number(text) <= REPLICAS_MAX ? Number(text) : undefined;
  const more = (wanted ?? deployment.replicas) - deployment.replicas;
  const { cluster, version, rollout } = deployment;
  // Scaling during a rollout follows different rules than a deployment, so the plan would be wrong.
  const isPlanned = more > 0 && rollout === undefined;
  const planned = usePlan(name, isPlanned ? { cluster, version, replicas: wanted } : undefined);
  return (
    <ActionDialog
      title={t('scale.title', { app: `${name.stack}/${name.app}`, cluster: deployment.cluster })}
      action={t('scale.action')}
      canSubmit={wanted !== undefined && more !== 0}
      onSubmit={async () => {
        const operation = await call('scale', {
          params: { ...name, cluster },
          body: { replicas: wanted ?? deployment.replicas },
        });
        onStarted(operation.id);
      }}
    >
      <Field
        label={t('column.replicas')}
        hint={t('scale.now', { replicas: deployment.replicas })}
        error={wanted === undefined ? t('form.wholeNumber', { max: REPLICAS_MAX }) : undefined}
      >
        {(inputProps) => (
          <input
            {...inputProps}
            inputMode="numeric"
            value={text}
            onInput={({ currentTarget }) => setText(currentTarget.value)}
          />
        )}
      </Field>
      {isPlanned && <PlanView planned={planned} />}
      {more < 0 && <p class="note">{t('scale.fewer', { count: -more })}</p>}
    </ActionDialog>
  );
}
