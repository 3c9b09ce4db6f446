import { useState } from 'preact/hooks';
import { settingsOf } from '../../../../protocol/build-settings.ts';
import { type DefinitionName, deployKeyOf, queueName, refPatterns } from '../../../../protocol/build-summary.ts';
import type { BuildDefinition, BuildDefinitionSpec } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useItem } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { buildText } from '../../../text/build-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { DeleteButton } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { BuildTable, buildLink, useBuilds } from './build-table.tsx';
import { CopyField } from './copy-field.tsx';
import { DialogButton } from './dialog-button.tsx';
import { WebhookPanel } from './webhook-panel.tsx';

/** Shows a build definition with its builds, settings, deploy key and webhook. */
export function DefinitionScreen(params: DefinitionName) {
  const result = useItem('getBuildDefinition', { params, topics: ['builds'] });
  const builds = useBuilds(params);
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['builds'])}>{t('nav.builds')}</a>}
        title={queueName(params)}
        actions={result.value && <Actions params={params} spec={result.value.spec} />}
      />
      <ResourceView of={result}>
        {(definition) => {
          const key = deployKeyOf(definition);
          return (
            <div class="column">
              <ResourceView of={builds}>{(all) => <BuildTable builds={all} />}</ResourceView>
              <div class="grid">
                <div class="column">
                  {key !== undefined && (
                    <Panel title={buildText('auth.deploy-key')}>
                      <CopyField label={buildText('keyHint')} value={key} />
                    </Panel>
                  )}
                  <WebhookPanel
                    webhook={definition.webhook}
                    permission="build-webhook.set"
                    set={(body) => call('setBuildWebhook', { params, body })}
                  />
                </div>
                <Settings definition={definition} />
              </div>
            </div>
          );
        }}
      </ResourceView>
    </>
  );
}

interface ActionsProps {
  readonly params: DefinitionName;
  readonly spec: BuildDefinitionSpec;
}

function Actions({ params, spec }: ActionsProps) {
  const onDelete = async (): Promise<void> => {
    await call('deleteBuildDefinition', { params });
    goTo(linkTo(['builds']));
  };
  return (
    <>
      <DialogButton permission="build.start" label={buildText('run')} isPrimary>
        <RunDialog params={params} spec={spec} />
      </DialogButton>
      <IfAllowed permission="build-definition.put">
        <a class="button" href={linkTo(['builds', params.stack, params.definition, 'edit'])}>
          {t('action.edit')}
        </a>
      </IfAllowed>
      <DeleteButton
        deletes="build-definition.delete"
        title={buildText('deleteTitle', { name: queueName(params) })}
        description={buildText('deleteHint')}
        onDelete={onDelete}
      />
    </>
  );
}

function RunDialog({ params, spec }: ActionsProps) {
  const [ref, setRef] = useState('');
  const [noCache, setNoCache] = useState(false);
  const start = async () =>
    goTo(
      buildLink(
        await call('startBuild', { params, body: { ref: ref.trim() || undefined, ...(noCache && { noCache }) } }),
      ),
    );
  return (
    <ActionDialog title={buildText('run')} action={buildText('build')} onSubmit={start}>
      <TextField
        label={buildText('ref')}
        hint={buildText('refHint', { refs: refPatterns(spec) })}
        value={ref}
        onText={setRef}
      />
      <CheckField label={buildText('noCache')} isChecked={noCache} onCheck={setNoCache} />
    </ActionDialog>
  );
}

function Settings({ definition: { spec, revision, updatedAt, updatedBy } }: { readonly definition: BuildDefinition }) {
  const {
    git,
    branch: _branch,
    gitTag: _tag,
    auth,
    recipe,
    submodules,
    rebuildOnBaseChange,
    allowWorkers,
    ...texts
  } = settingsOf(spec);
  const given = (Object.keys(texts) as (keyof typeof texts)[]).filter((name) => texts[name].length > 0);
  return (
    <Panel title={buildText('settings')}>
      <div class="column-tight">
        <Facts
          facts={[
            [buildText('git'), git],
            [buildText('ref'), refPatterns(spec)],
            [buildText('recipe'), buildText(`recipe.${recipe}`)],
            [buildText('auth'), buildText(`auth.${auth}`)],
            ...given.map((name) => [buildText(name), <pre key={name}>{[texts[name]].flat().join('\n')}</pre>] as const),
            [buildText('revision'), revision],
            [t('column.changed'), <Age key="updated" at={updatedAt} />],
            [t('column.by'), updatedBy],
          ]}
        />
        {submodules && <Status tone="ok">{buildText('submodules')}</Status>}
        {rebuildOnBaseChange && <Status tone="ok">{buildText('rebuildOnBaseChange')}</Status>}
        {allowWorkers && <Status tone="ok">{buildText('allowWorkers')}</Status>}
      </div>
    </Panel>
  );
}
