import { writeConstraint } from '../../../../protocol/foundation/constraints.ts';
import { DEV_LOG } from '../../../../protocol/inspection/log-sources.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { HealthSpec, StoredSpec, Version } from '../../../../protocol/schemas/workloads/version.ts';
import { call } from '../../../api/client.ts';
import { formatCpu } from '../../../format/cpu.ts';
import { memoryText } from '../../../format/memory.ts';
import { formatNetwork } from '../../../format/name.ts';
import { writePorts, writeVolume } from '../../../format/rules.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { goTo } from '../../../store/router.ts';
import { appText } from '../../../text/app-text.ts';
import { logText } from '../../../text/log-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SpecFields } from '../deploy/spec-fields.tsx';
import { AppSettings } from './app-settings.tsx';
import { ClusterChoice, OverrideNote } from './edit/edit-notes.tsx';
import { type AppEditor, useAppEdits } from './edit/use-app-edits.ts';
import { useVersionName } from './use-app-data.ts';
import { YamlPanel } from './yaml-panel.tsx';

/** Edits the deployed version in place, shows it as YAML, and offers to change the app's policies or to delete it. */
export function ConfigurationTab({
  app,
  containers,
}: {
  readonly app: App;
  readonly containers: readonly Container[];
}) {
  const result = useAppEdits(app);
  return (
    <div class="columns">
      <div class="column">
        <ResourceView of={result}>
          {(editor) => (editor === null ? <Empty title={t('app.notDeployed')} /> : <Spec editor={editor} />)}
        </ResourceView>
      </div>
      <div class="column">
        <IfAllowed permission="app.put">
          <Panel title={appText('policies')}>
            <div class="row">
              <p class="muted">{appText('policiesHint')}</p>
              <button type="button" onClick={() => openDialog(() => <AppSettings app={app} />)}>
                {appText('editPolicies')}
              </button>
            </div>
          </Panel>
        </IfAllowed>
        {result.value && <YamlPanel app={app} version={result.value.version} />}
        <IfAllowed permission="app.delete">
          <DeletePanel app={app} containerCount={containers.length} />
        </IfAllowed>
      </div>
    </div>
  );
}

function Spec({ editor }: { readonly editor: AppEditor }) {
  const { app, version } = editor;
  const nameOfVersion = useVersionName(app);
  return (
    <>
      <ClusterChoice editor={editor} />
      {can('app.deploy') ? (
        <>
          <OverrideNote editor={editor} tab="source" />
          <SpecFields {...editor} app={{ stack: app.stack, app: app.name }} isEmbedded />
        </>
      ) : (
        <Panel title={t('version.spec', { version: nameOfVersion(version.number) })}>
          <Facts facts={fieldsOf(version).filter(([, value]) => value)} />
        </Panel>
      )}
    </>
  );
}

function fieldsOf(version: Version): readonly (readonly [string, string | undefined])[] {
  const { spec } = version;
  const extras = (list: StoredSpec['sidecars']) => list?.map(({ name, image }) => `${name} (${image})`).join(', ');
  return [
    [t('column.image'), spec.image],
    [t('deploy.command'), [...(spec.entrypoint ?? []), ...(spec.command ?? [])].join(' ') || appText('fromImage')],
    [t('capacity.memory'), memoryText(version)],
    [t('capacity.cpu'), spec.cpuMilli ? formatCpu(spec.cpuMilli) : undefined],
    [
      t('deploy.cpuReservation'),
      spec.cpuReservationMilli === undefined ? undefined : formatCpu(spec.cpuReservationMilli),
    ],
    [t('deploy.health'), healthText(spec.health ?? {})],
    [t('replicaRole.many'), spec.roles?.map((role) => `${role.name}: ${healthText(role)}`).join(', ')],
    [appText('ports'), writePorts(spec.ports ?? [])],
    [t('network.tab.networks'), spec.networks?.map(({ name }) => formatNetwork(name)).join(', ')],
    [t('nav.volumes'), spec.volumes?.map(writeVolume).join(', ')],
    [appText('files'), spec.files?.map(({ path }) => path).join(', ')],
    [logText('sources'), [...(spec.logFiles ?? []), ...(spec.devLog ? [DEV_LOG] : [])].join(', ')],
    [appText('secrets'), spec.secrets?.map(({ name }) => name).join(', ')],
    [appText('constraints'), spec.constraints?.map(writeConstraint).join(', ')],
    [appText('initContainers'), extras(spec.initContainers)],
    [appText('sidecars'), extras(spec.sidecars)],
  ];
}

function healthText({ http, tcp, command, none }: HealthSpec): string {
  if (http !== undefined) return `GET :${http.port}${http.path ?? '/'}`;
  if (tcp !== undefined) return `TCP :${tcp.port}`;
  return command?.join(' ') ?? appText(none ? 'disabled' : 'fromImage');
}

function DeletePanel({ app, containerCount }: { readonly app: App; readonly containerCount: number }) {
  const description = t('app.deleteDescription', { containers: containerCount });
  const remove = async (): Promise<void> => {
    const operation = await call('deleteApp', { params: { stack: app.stack, app: app.name } });
    goTo(linkTo(['operations', operation.id]));
  };
  const dialog = () => (
    <ActionDialog title={t('app.deleteTitle', { app: app.name })} action={t('app.delete')} isDanger onSubmit={remove}>
      <p>{description}</p>
    </ActionDialog>
  );
  return (
    <Panel title={appText('danger')}>
      <div class="row">
        <p class="grow muted">{description}</p>
        <button type="button" class="danger" onClick={() => openDialog(dialog)}>
          {t('app.delete')}
        </button>
      </div>
    </Panel>
  );
}
