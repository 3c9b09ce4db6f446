import type { ComponentChildren } from 'preact';
import type { Build, BuildDeploy } from '../../../../protocol/schemas/stacks/build.ts';
import { deploysOf, queueName, reusedBuildOf } from '../../../../protocol/stacks/build-summary.ts';
import { formatBytes, writeCores } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useItem } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { buildText } from '../../../text/build-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Facts, PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { BuildLogPanel } from './build-log-panel.tsx';
import { BuildCommit, BuildDuration, BuildStatus, buildLink, buildTitle } from './build-table.tsx';
import { DialogButton } from './dialog-button.tsx';

/** Shows one build with its live log, its image and its rollout. */
export function BuildScreen(params: { readonly stack: string; readonly build: string }) {
  const result = useItem('getBuild', { params, topics: ['builds'] });
  return (
    <ResourceView of={result}>
      {(build) => (
        <>
          <PageHead
            crumbs={
              <>
                <a href={linkTo(['builds'])}>{t('nav.builds')}</a>
                {build.definition !== undefined && (
                  <>
                    {' '}
                    / <a href={linkTo(['builds', build.stack, build.definition])}>{queueName(build)}</a>
                  </>
                )}
              </>
            }
            title={
              <>
                {buildTitle(build)} <BuildStatus state={build.state} isBadge />
              </>
            }
            actions={
              <>
                <Actions build={build} />
                <DeployLink build={build} />
              </>
            }
          />
          <div class="columns">
            <div class="column">
              {build.detail !== undefined && (
                <p class={build.state === 'failed' ? 'problem wrap' : 'note wrap'} role="status">
                  <MessageText of={build} />
                </p>
              )}
              <IfAllowed permission="config.read">
                <BuildLogPanel key={build.attempts.length} build={build} />
              </IfAllowed>
            </div>
            <div class="column">
              <Details build={build} />
              {deploysOf(build).map((deploy) => (
                <Rollout key={deploy.app} stack={build.stack} deploy={deploy} />
              ))}
            </div>
          </div>
        </>
      )}
    </ResourceView>
  );
}

function Actions({ build: { stack, id, finishedAt } }: { readonly build: Build }) {
  const params = { stack, build: id };
  const rerun = async () => goTo(buildLink(await call('rerunBuild', { params })));
  return finishedAt === undefined ? (
    <DialogButton permission="build.cancel" label={buildText('cancel')}>
      <ConfirmDialog
        title={buildText('cancel')}
        action={buildText('stop')}
        description={buildText('cancelHint')}
        onSubmit={() => call('cancelBuild', { params })}
      />
    </DialogButton>
  ) : (
    <DialogButton permission="build.rerun" label={buildText('rerun')}>
      <ActionDialog title={buildText('rerun')} action={buildText('rerun')} onSubmit={rerun}>
        <p>{buildText('rerunHint')}</p>
      </ActionDialog>
    </DialogButton>
  );
}

/** Offers the first deploy of an image that has had no rollout. */
function DeployLink({ build: { stack, repository, result, deploy } }: { readonly build: Build }) {
  if (result === undefined || deploy?.operationId !== undefined || deploy?.state === 'succeeded') return null;
  return (
    <IfAllowed permission="app.deploy">
      <a class="button" href={linkTo(['deploy'], { stack, image: `${repository}:${result.tag}` })}>
        {buildText('deployNew')}
      </a>
    </IfAllowed>
  );
}

function Details({ build }: { readonly build: Build }) {
  const { repository, result, limits, attempts } = build;
  const bases = result?.baseImages.map(({ image, resolvedImage }) => (
    <div key={image}>
      <a href={linkTo(['images', ...resolvedImage.split('@')])}>{image}</a>
    </div>
  ));
  const facts: readonly (readonly [string, ComponentChildren])[] = [
    [buildText('source'), <BuildCommit key="source" build={build} />],
    [
      t('column.image'),
      result && <a href={linkTo(['images', repository, result.digest])}>{`${repository}:${result.tag}`}</a>,
    ],
    [buildText('reusedFrom'), reusedBuildOf(build)],
    [buildText('baseImage'), bases?.length !== 0 && bases],
    [buildText('revision'), build.revision],
    [buildText('trigger'), buildText(`trigger.${build.trigger}`)],
    [buildText('host'), attempts.map(({ hostName }) => hostName).join(' → ')],
    [buildText('duration'), <BuildDuration key="duration" build={build} />],
    [buildText('buildMemory'), formatBytes(limits.memoryBytes)],
    [buildText('buildCpu'), writeCores(limits.cpuMilli)],
    [t('column.created'), <Age key="created" at={build.createdAt} />],
    [t('column.by'), build.createdBy],
  ];
  return (
    <Panel title={t('column.detail')}>
      <Facts facts={facts.filter(([, value]) => value)} />
    </Panel>
  );
}

const Rollout = ({ stack, deploy }: { readonly stack: string; readonly deploy: BuildDeploy }) => (
  <Panel
    title={buildText('rollout')}
    actions={deploy.operationId && <a href={linkTo(['operations', deploy.operationId])}>{t('column.detail')}</a>}
  >
    <div class="column-tight">
      <div class="row">
        <a href={linkTo(['apps', stack, deploy.app])}>{`${stack}/${deploy.app}`}</a>
        <BuildStatus state={deploy.state} />
      </div>
      {deploy.detail !== undefined && (
        <p class="wrap">
          <MessageText of={deploy} />
        </p>
      )}
    </div>
  </Panel>
);
