import type { Stack } from '../../../protocol/schemas/stack.ts';
import { operationState } from '../../format/state.ts';
import { linkTo } from '../../store/link.ts';
import { useOperation, useStack } from '../../store/lists.ts';
import { stackText } from '../../text/stack-text.ts';
import { t } from '../../text/text.ts';
import { Age } from '../../ui/age.tsx';
import { openDialog } from '../../ui/dialog.tsx';
import { IfAllowed } from '../../ui/if-allowed.tsx';
import { Empty, Facts, PageHead, Panel } from '../../ui/panel.tsx';
import { ResourceView } from '../../ui/resource-view.tsx';
import { Badge, Status } from '../../ui/status.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { CompareButton } from './compare-button.tsx';
import { formatExpiry, stackTones } from './display.ts';
import { OverridesPanel } from './overrides-panel.tsx';
import { ServicesPanel } from './services-panel.tsx';
import { RemoveDialog, RollbackDialog } from './stack-dialogs.tsx';

/** Shows one stack: its services, revisions and expiry. */
export function StackScreen({ name }: { readonly name: string }) {
  return <ResourceView of={useStack(name)}>{(stack) => <StackView stack={stack} />}</ResourceView>;
}

function StackView({ stack }: { readonly stack: Stack }) {
  const { name, status } = stack;
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['stacks'])}>{t('nav.stacks')}</a>}
        title={
          <span class="row">
            {name} <Badge tone={stackTones[status]}>{stackText(`status.${status}`)}</Badge>
          </span>
        }
        actions={
          <IfAllowed permission="stack.deploy">
            <CompareButton name={name} />
            <a class="button primary" href={linkTo(['deploy-stack', name])}>
              {stackText('redeploy')}
            </a>
          </IfAllowed>
        }
      />
      <div class="stack">
        <ServicesPanel stack={name} />
        <OverridesPanel stack={stack} />
        <div class="columns">
          <RevisionsPanel stack={stack} />
          <Panel
            title={t('column.detail')}
            actions={
              <IfAllowed permission="stack.delete">
                <button type="button" class="danger" onClick={() => openDialog(() => <RemoveDialog name={name} />)}>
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
    { label: stackText('revision'), cell: ({ number }) => `#${number}` },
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
