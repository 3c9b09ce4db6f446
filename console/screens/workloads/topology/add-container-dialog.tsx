import { useState } from 'preact/hooks';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { call } from '../../../api/client.ts';
import { useContainersOf, useVersions } from '../../../store/lists.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { PlanView } from '../deploy/plan-view.tsx';
import { usePlan } from '../deploy/use-plan.ts';

interface Props {
  readonly name: { readonly stack: string; readonly app: string };
  readonly deployment: Deployment;
  readonly onStarted: (operationId: string) => void;
}

/**
 * Adds one container to a deployment. If the user selects a different version, the container is a canary, and the rollout waits
 * for approval once it is healthy.
 */
export function AddContainerDialog({ name, deployment, onStarted }: Props) {
  const { cluster, version, replicas, rollout } = deployment;
  const { value: versions = [] } = useVersions(name);
  const { value: containers } = useContainersOf(name);
  const [chosen, setChosen] = useState(version);
  const isCanary = chosen !== version;
  // Offer no other versions during a rollout, because deploying one would supersede it.
  const others =
    rollout === undefined ? versions.map(({ number }) => number).filter((number) => number !== version) : [];
  const target = { cluster, version: chosen, replicas: replicas + 1 };
  const request = isCanary ? { ...target, canary: { replicas: [freeNumber(containers ?? [], cluster)] } } : target;
  const planned = usePlan(name, rollout === undefined && containers !== undefined ? request : undefined);
  return (
    <ActionDialog
      title={t('topology.addContainerTitle', { app: `${name.stack}/${name.app}`, cluster })}
      action={t('topology.add')}
      canSubmit={containers !== undefined}
      onSubmit={async () => {
        const operation = isCanary
          ? await call('deploy', { params: name, body: request })
          : await call('scale', { params: { ...name, cluster }, body: { replicas: replicas + 1 } });
        onStarted(operation.id);
      }}
    >
      <ChoiceField
        label={t('column.version')}
        hint={isCanary ? t('topology.addCanary', { version: chosen }) : undefined}
        value={String(chosen)}
        choices={[version, ...others].map((number) => ({
          value: String(number),
          label: number === version ? t('topology.runsThere', { version: number }) : `v${number}`,
        }))}
        onChoice={(value) => setChosen(Number(value))}
      />
      {rollout === undefined && <PlanView planned={planned} />}
    </ActionDialog>
  );
}

/** Returns the lowest unused replica number. */
function freeNumber(containers: readonly Container[], cluster: string): number {
  const taken = new Set(containers.filter((container) => container.cluster === cluster).map(({ replica }) => replica));
  let number = 0;
  while (taken.has(number)) number += 1;
  return number;
}
