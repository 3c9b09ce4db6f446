import type { Stack } from '../../../protocol/schemas/stack.ts';
import { operationState } from '../../format/state.ts';
import { linkTo } from '../../store/link.ts';
import { useOperation, useStack } from '../../store/lists.ts';
import { route } from '../../store/router.ts';
import { forkText } from '../../text/fork-text.ts';
import { sourceText } from '../../text/source-text.ts';
import { stackText } from '../../text/stack-text.ts';
import { detailText, t } from '../../text/text.ts';
import { Age } from '../../ui/age.tsx';
import { openDialog } from '../../ui/dialog.tsx';
import { IfAllowed } from '../../ui/if-allowed.tsx';
import { Empty, Facts, PageHead, Panel } from '../../ui/panel.tsx';
import { ResourceView } from '../../ui/resource-view.tsx';
import { Badge, Status } from '../../ui/status.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { Tabs } from '../../ui/tabs.tsx';
import { DialogButton } from '../builds/dialog-button.tsx';
import { StackDatabasesPanel } from '../databases/links-panel.tsx';
import { CompareButton } from './compare-button.tsx';
import { formatExpiry, pushLink, stackTones } from './display.ts';
import { DrillProblems, DrillsPanel } from './drills-panel.tsx';
import { ForkDialog } from './forks/fork-dialog.tsx';
import { ForkPanel } from './forks/fork-panel.tsx';
import { DeployHeadButton } from './git/deploy-head-button.tsx';
import { PushScreen } from './git/push-screen.tsx';
import { Commit, CommitId, PushStatus } from './git/push-status.tsx';
import { RepositoryPanels } from './git/repository-panels.tsx';
import { OverridesPanel } from './overrides-panel.tsx';
import { PreviewsTab } from './previews/previews-tab.tsx';
import { ServicesPanel } from './services-panel.tsx';
import { StackSnapshotsPanel } from './snapshots-panel.tsx';
import { FilesPanel } from './source/files-panel.tsx';
import { PromoteDialog } from './source/promote-dialog.tsx';
import { VariablesTab } from './source/variables-tab.tsx';
import { RemoveDialog, RollbackDialog } from './stack-dialogs.tsx';
import { TemplatePanel } from './templates/template-panel.tsx';

type Props = { readonly stack: Stack };

/** Shows `#/stacks/NAME`, one of its tabs, or `/pushes/ID`. */
export function StackScreen({ name }: { readonly name: string }) {
  const [, , section, push] = route.value.parts;
  const result = useStack(name);
  if (section === 'pushes' && push !== undefined) return <PushScreen name={name} id={push} />;
  return <ResourceView of={result}>{(stack) => <StackView stack={stack} section={section} />}</ResourceView>;
}

/** A preview takes its variables from its parent's settings. */
function tabsOf({ git, preview }: Stack) {
  if (preview !== undefined) return ['overview', 'source'] as const;
  return ['overview', 'source', 'variables', ...(git === undefined ? [] : (['previews'] as const))] as const;
}

function StackView({ stack, section }: Props & { readonly section: string | undefined }) {
  const { name, status, git, preview, hasSource } = stack;
  const tab = tabsOf(stack).find((id) => id === section) ?? 'overview';
  return (
    <>
      <PageHead
        crumbs={
          <>
            <a href={linkTo(['stacks'])}>{t('nav.stacks')}</a> {preview && '/ '}
            {preview && <a href={linkTo(['stacks', preview.parent, 'previews'])}>{sourceText('previewOf', preview)}</a>}
          </>
        }
        title={
          <span class="row">
            {name} <Badge tone={stackTones[status]}>{stackText(`status.${status}`)}</Badge>
          </span>
        }
        actions={<Actions stack={stack} />}
      />
      <Tabs
        label={name}
        current={tab}
        tabs={tabsOf(stack).map((id) => ({ id, label: sourceText(`tab.${id}`), href: linkTo(['stacks', name, id]) }))}
      />
      <div class="stack">
        {tab === 'overview' && <Overview stack={stack} />}
        {tab !== 'overview' && !git && !hasSource && <p class="note">{sourceText('noSource')}</p>}
        {tab === 'source' && git && <RepositoryPanels name={name} isPreview={preview !== undefined} />}
        {tab === 'source' && hasSource && <FilesPanel stack={stack} />}
        {tab === 'variables' && <VariablesTab stack={stack} />}
        {tab === 'previews' && <PreviewsTab group={name} />}
      </div>
    </>
  );
}

function Actions({ stack }: Props) {
  const { name, git, preview, hasSource } = stack;
  if (preview !== undefined) return null;
  return (
    <>
      <IfAllowed permission="stack.deploy">
        <CompareButton name={name} />
      </IfAllowed>
      {stack.revisions.length > 0 && (
        <DialogButton permission="stack.fork" label={forkText('fork')}>
          <ForkDialog source={name} />
        </DialogButton>
      )}
      {hasSource && (
        <DialogButton permission="stack.deploy" label={sourceText('promote')}>
          <PromoteDialog stack={stack} />
        </DialogButton>
      )}
      <IfAllowed permission="stack.deploy">
        <a class={git ? 'button' : 'button primary'} href={linkTo(['deploy-stack', name])}>
          {stackText('redeploy')}
        </a>
      </IfAllowed>
      {git && <DeployHeadButton name={name} push={git.push} />}
    </>
  );
}

function LatestPush({ stack: { name, git } }: Props) {
  if (git === undefined) return null;
  const { url, problem, push } = git;
  return (
    <Panel
      title={sourceText('latestPush')}
      actions={push && <a href={pushLink(name, push.id)}>{t('column.detail')}</a>}
    >
      <div class="stack-tight">
        {push === undefined ? (
          <p>{sourceText('noPushes')}</p>
        ) : (
          <div class="row">
            <PushStatus push={push} /> <Commit of={push} /> <Age at={push.createdAt} />
          </div>
        )}
        <p class="muted small wrap">{url}</p>
        {push?.detail && (
          <div class="note">
            <p class="lines wrap">{detailText(push)}</p>
          </div>
        )}
        {problem && <p class="note wrap">{detailText(problem)}</p>}
      </div>
    </Panel>
  );
}

function Overview({ stack }: Props) {
  const { name } = stack;
  return (
    <>
      {stack.fork && <ForkPanel name={name} fork={stack.fork} />}
      <DrillProblems stack={name} />
      <LatestPush stack={stack} />
      <ServicesPanel stack={name} />
      {stack.hasSource && !stack.git && <TemplatePanel stack={name} />}
      <StackDatabasesPanel stack={name} isPreview={stack.preview !== undefined} />
      <OverridesPanel stack={stack} />
      <StackSnapshotsPanel stack={name} />
      <DrillsPanel stack={name} />
      <div class="columns">
        <RevisionsPanel stack={stack} />
        <Panel
          title={t('column.detail')}
          actions={
            <IfAllowed permission="stack.delete">
              <button type="button" class="danger" onClick={() => openDialog(() => <RemoveDialog stack={stack} />)}>
                {t('kind.stack-remove')}
              </button>
            </IfAllowed>
          }
        >
          <Facts
            facts={[
              [
                stackText('latestOperation'),
                stack.operationId && <OperationLink key="operation" id={stack.operationId} />,
              ],
              [stackText('expires'), formatExpiry(stack)],
              [t('column.created'), <Age key="created" at={stack.createdAt} />],
            ]}
          />
        </Panel>
      </div>
    </>
  );
}

/** Links to an operation, unless it has expired. */
function OperationLink({ id }: { readonly id: string }) {
  const { value: operation } = useOperation(id);
  if (operation === undefined) return <span class="muted">–</span>;
  const { tone, label } = operationState(operation);
  return (
    <span class="row">
      <a href={linkTo(['operations', id])}>{t(`kind.${operation.kind}`)}</a>
      <Status tone={tone}>{t(label)}</Status>
    </span>
  );
}

function RevisionsPanel({ stack: { name, status, revisions } }: { readonly stack: Stack }) {
  // A failed deploy can leave changes or a failed job behind. Deploying the latest revision again repairs that.
  const current = status === 'failed' || status === 'degraded' ? undefined : revisions.at(-1)?.number;
  const columns: readonly Column<Stack['revisions'][number]>[] = [
    {
      label: stackText('revision'),
      cell: ({ number, commit }) => (
        <span>
          #{number} {commit && <CommitId commit={commit} />}
        </span>
      ),
    },
    { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
    { label: t('column.by'), cell: ({ createdBy }) => createdBy },
    {
      label: t('column.actions'),
      isActions: true,
      cell: ({ number }) =>
        number !== current && (
          <IfAllowed permission="stack.deploy">
            <button type="button" onClick={() => openDialog(() => <RollbackDialog name={name} number={number} />)}>
              {t('kind.rollback')}
            </button>
          </IfAllowed>
        ),
    },
  ];
  return (
    <Panel title={stackText('revisions')} isFlush>
      {revisions.length === 0 ? (
        <Empty title={stackText('noRevisions')} />
      ) : (
        <Table
          caption={stackText('revisions')}
          columns={columns}
          items={revisions.toReversed()}
          keyOf={({ operationId }) => operationId}
        />
      )}
    </Panel>
  );
}
