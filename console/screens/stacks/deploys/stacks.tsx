import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { stackDefaults } from '../../../../protocol/schemas/workloads/stack.ts';
import { SectionHead } from '../../../shell/section-head.tsx';
import { linkTo } from '../../../store/link.ts';
import { useStacks } from '../../../store/lists.ts';
import { canCreate } from '../../../store/permissions.ts';
import { route, setQuery } from '../../../store/router.ts';
import { homeText } from '../../../text/home-text.ts';
import { sourceText } from '../../../text/source-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { HealthStatus } from '../../../ui/health.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchField } from '../../../ui/search-field.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ResourcePanel } from '../../foundation/resources/resource-panel.tsx';
import { MainUrl, StackSource, StackStatus } from '../../health/overview/workload-card.tsx';
import { matches, stackSeverity, stackWorkload, urlsOfStack } from '../../health/overview/workloads.ts';
import { DialogButton } from '../builds/dialog-button.tsx';
import { BinPanel } from './bin.tsx';
import { formatExpiry, pushLink } from './display.ts';
import { EditStackDialog } from './edit-stack-dialog.tsx';
import { PushStatus } from './git/push-status.tsx';
import '../../../style/stacks.css';

const familyOf = ({ name, preview }: Stack): string => preview?.parent ?? name;

/** Sorts failing stacks first, as Home does, and puts previews under their parent. */
function sorted(stacks: readonly Stack[]): Stack[] {
  const severities = new Map(stacks.map((stack) => [stack.name, stackSeverity(stack)]));
  const severity = (stack: Stack): number => severities.get(familyOf(stack)) ?? 0;
  return stacks.toSorted(
    (a, b) =>
      severity(b) - severity(a) ||
      familyOf(a).localeCompare(familyOf(b)) ||
      (a.preview?.number ?? 0) - (b.preview?.number ?? 0),
  );
}

/** Shows a stack's status, and its latest push unless that has succeeded. */
function State({ stack }: { readonly stack: Stack }) {
  const push = stack.git?.push;
  if (push === undefined || push.state === 'succeeded') return <StackStatus stack={stack} />;
  return (
    <HealthStatus of={stack}>
      <a href={pushLink(stack.name, push.id)}>
        <PushStatus push={push} isBadge />
      </a>
    </HealthStatus>
  );
}

/** Lists all stacks, and shows the mesh-wide defaults. */
export function StacksScreen() {
  const result = useStacks();
  const search = route.value.query.get('q') ?? '';
  const found = sorted(result.value ?? []).filter((stack) => matches(stackWorkload(stack), search));
  const columns: readonly Column<Stack>[] = [
    {
      label: t('form.name'),
      cell: ({ name, preview, description }) => (
        <div class={preview ? 'two-lines preview-name' : 'two-lines'}>
          <a href={linkTo(['stacks', name])}>{name}</a>
          {preview && <div class="muted small">{sourceText('previewOf', preview)}</div>}
          {!preview && description && <div class="muted small wrap">{description}</div>}
        </div>
      ),
    },
    {
      label: t('column.state'),
      cell: (stack) => <State stack={stack} />,
    },
    { label: t('route.urls'), cell: (stack) => <MainUrl urls={urlsOfStack(stack)} /> },
    {
      label: sourceText('tab.source'),
      cell: (stack) => (
        <span class="stack-source">
          <StackSource stack={stack} />
        </span>
      ),
    },
    { label: stackText('apps'), cell: ({ apps }) => apps.length, isNumber: true },
    {
      label: t('column.changed'),
      cell: ({ deploy, createdAt }) => <Age at={deploy?.createdAt ?? createdAt} />,
    },
    ...(result.value?.some(({ expiresAt }) => expiresAt) ? [{ label: stackText('expires'), cell: formatExpiry }] : []),
  ];
  const create = (
    <DialogButton permission="stack.put" label={t('stack.create')}>
      <EditStackDialog />
    </DialogButton>
  );
  return (
    <>
      <SectionHead
        filters={<SearchField label={homeText('filter')} value={search} onText={(text) => setQuery({ q: text })} />}
      />
      <ResourceView of={result}>
        {(stacks) => (
          <div class="column">
            <Panel title={stackText('all')} actions={create} isFlush>
              {stacks.length === 0 ? (
                <Empty
                  icon="stacks"
                  title={stackText('none')}
                  action={
                    canCreate() && (
                      <a class="button" href="#/new">
                        {t('nav.new')}
                      </a>
                    )
                  }
                >
                  {stackText('noneDescription')}
                </Empty>
              ) : found.length === 0 ? (
                <Empty title={t('filter.noResults')} />
              ) : (
                <Table caption={t('nav.stacks')} columns={columns} items={found} keyOf={({ name }) => name} />
              )}
            </Panel>
            <BinPanel />
            <ResourcePanel kind={stackDefaults} />
          </div>
        )}
      </ResourceView>
    </>
  );
}
