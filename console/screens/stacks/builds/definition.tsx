import { useState } from 'preact/hooks';
import type { BuildDefinition, BuildDefinitionSpec } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { settingsOf } from '../../../../protocol/stacks/build-settings.ts';
import { type DefinitionName, queueName, refPatterns } from '../../../../protocol/stacks/build-summary.ts';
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
import { PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { BuildTable, buildLink, useBuilds } from './build-table.tsx';
import { DialogButton } from './dialog-button.tsx';
import { SourceFacts } from './source-facts.tsx';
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
        {(definition) => (
          <div class="column">
            <ResourceView of={builds}>{(all) => <BuildTable builds={all} />}</ResourceView>
            <div class="grid">
              <div class="column">
                <WebhookPanel {...params} webhook={definition.webhook} />
              </div>
              <Settings definition={definition} />
            </div>
          </div>
        )}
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
        hint={buildText('refHint', { refs: refPatterns(spec.git) || buildText('defaultBranch') })}
        value={ref}
        onText={setRef}
      />
      <CheckField label={buildText('noCache')} isChecked={noCache} onCheck={setNoCache} />
    </ActionDialog>
  );
}

function Settings({ definition: { spec, revision, updatedAt, updatedBy } }: { readonly definition: BuildDefinition }) {
  const more = [
    [buildText('recipe'), buildText(`recipe.${spec.recipe.type}`)],
    [buildText('revision'), revision],
    [t('column.changed'), <Age key="updated" at={updatedAt} />],
    [t('column.by'), updatedBy],
  ] as const;
  return (
    <Panel title={buildText('settings')}>
      <SourceFacts source={spec.git} settings={settingsOf(spec)} more={more} />
    </Panel>
  );
}
