import { useEffect, useState } from 'preact/hooks';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { BulkAction, SelectedApp } from '../../../../protocol/schemas/workloads/app-selection.ts';
import {
  type AppResult,
  DEFAULT_PARALLEL,
  plannedResult,
  runBulkAction,
} from '../../../../protocol/workloads/bulk-action.ts';
import { parseSelector } from '../../../../protocol/workloads/label-selector.ts';
import { askUser } from '../../../api/approvals.ts';
import { call, newKey } from '../../../api/client.ts';
import { listAll } from '../../../api/pages.ts';
import { problemOf } from '../../../api/problem.ts';
import { formatImage } from '../../../format/image.ts';
import { constraint } from '../../../format/row-formats.ts';
import { lines } from '../../../format/rules.ts';
import { linkTo } from '../../../store/link.ts';
import { useAsync } from '../../../store/resource.ts';
import { setQuery } from '../../../store/router.ts';
import { bulkText } from '../../../text/bulk-text.ts';
import { fieldText } from '../../../text/field-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, closeDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { asChoices, matchChoices } from '../fields/common-rows.tsx';
import { LineRows } from '../fields/rows.tsx';

interface Selection {
  readonly selector: string;
  /** The apps that the list shows. No other app is changed. */
  readonly apps: readonly App[];
}

const permissions = { upgrade: 'app.deploy', restart: 'app.restart', rollback: 'app.rollback' } as const;

/** Offers to upgrade, restart or roll back the apps of a list that is filtered by labels. */
export const BulkActions = (selection: Selection) => (
  <>
    {(['upgrade', 'restart', 'rollback'] as const).map((action) => (
      <IfAllowed key={action} permission={permissions[action]}>
        <button type="button" onClick={() => openDialog(() => <PlanDialog {...selection} action={action} />)}>
          {bulkText(action)}
        </button>
      </IfAllowed>
    ))}
  </>
);

function PlanDialog({ selector, apps, action }: Selection & { readonly action: BulkAction }) {
  const clusters = [...new Set(apps.flatMap(({ deployments }) => deployments.map(({ cluster }) => cluster)))];
  const [cluster, setCluster] = useState(clusters[0] ?? 'default');
  const [target, setTarget] = useState('');
  const [parallel, setParallel] = useState(String(DEFAULT_PARALLEL));
  const key = `${cluster} ${target}`;
  const { value, problem } = useAsync(key, async (signal) => {
    const wanted = /[:/]/.test(target) ? { image: target } : { tag: target || undefined };
    const all = await listAll('selectApps', { query: { selector, action, cluster, ...wanted } }, signal);
    return {
      key,
      planned: all.filter((each) => apps.some(({ stack, name }) => stack === each.stack && name === each.app)),
    };
  });
  const planned = value?.planned ?? [];
  const canSubmit =
    value?.key === key && planned.some(({ skipped }) => !skipped) && (action !== 'upgrade' || target !== '');
  const onSubmit = async () =>
    openDialog(() => (
      <ProgressDialog action={action} cluster={cluster} parallel={Number(parallel)} planned={planned} />
    ));
  return (
    <ActionDialog
      title={`${bulkText(action)}: ${selector}`}
      action={bulkText(action)}
      canSubmit={canSubmit}
      onSubmit={onSubmit}
    >
      {action === 'upgrade' && (
        <TextField
          label={bulkText('target')}
          hint={bulkText('targetHint')}
          value={target}
          onText={(text) => setTarget(text.trim())}
        />
      )}
      {clusters.length > 1 && (
        <ChoiceField label={bulkText('cluster')} value={cluster} choices={asChoices(clusters)} onChoice={setCluster} />
      )}
      <ChoiceField
        label={bulkText('parallel')}
        value={parallel}
        choices={asChoices(['1', '2', '4', '8'])}
        onChoice={setParallel}
      />
      {problem === undefined ? <Results results={planned.map(plannedResult)} /> : <ProblemBox problem={problem} />}
    </ActionDialog>
  );
}

interface ProgressProps {
  readonly action: BulkAction;
  readonly cluster: string;
  readonly parallel: number;
  readonly planned: readonly SelectedApp[];
}

function ProgressDialog({ action, cluster, parallel, planned }: ProgressProps) {
  const [results, setResults] = useState(planned.map(plannedResult));
  useEffect(() => {
    const [closed, bulkUpgradeId] = [new AbortController(), newKey()];
    const approver = askUser();
    void runBulkAction(planned, {
      parallel,
      signal: closed.signal,
      start({ stack, app, toImage, toVersion }) {
        const request = { params: { stack, app }, approver };
        if (action === 'restart') return call('restartApp', { ...request, body: { cluster } });
        if (action === 'rollback') return call('rollBack', { ...request, body: { cluster, to: toVersion } });
        return call('deploy', { ...request, body: { cluster, image: toImage, bulkUpgradeId, ifRunning: 'refuse' } });
      },
      read: (operation) => call('getOperation', { params: { operation } }),
      reasonOf: problemOf,
      onChange: (_changed, all) => setResults([...all]),
    });
    return () => closed.abort();
  }, []);
  return (
    <form method="dialog">
      <h2 id="dialog-title">{bulkText(action)}</h2>
      {results.some(({ state }) => state === 'not-started') && <p class="note">{bulkText('keepOpen')}</p>}
      <Results results={results} />
      <footer>
        <button type="button" onClick={closeDialog}>
          {bulkText('close')}
        </button>
      </footer>
    </form>
  );
}

const tones = {
  skipped: 'idle',
  'not-started': 'idle',
  running: 'busy',
  succeeded: 'ok',
  holding: 'warn',
  failed: 'bad',
  unknown: 'warn',
} as const;
const nameOf = ({ stack, app }: AppResult): string => `${stack}/${app}`;

function Results({ results }: { readonly results: readonly AppResult[] }) {
  const hasAllBegun = results.every(({ state }) => state !== 'not-started');
  const columns: readonly Column<AppResult>[] = [
    {
      label: t('app.one'),
      // Following a link closes the dialog, so there are none until all apps have begun.
      cell: (result) =>
        result.operationId && hasAllBegun ? (
          <a href={linkTo(['operations', result.operationId])}>{nameOf(result)}</a>
        ) : (
          nameOf(result)
        ),
    },
    { label: t('column.state'), cell: ({ state }) => <Status tone={tones[state]}>{bulkText(state)}</Status> },
    {
      label: t('column.detail'),
      cell: ({ reason, image, toImage, toVersion }) => (
        <span class="small wrap">
          {reason ? (
            <MessageText of={reason} />
          ) : (
            [image, ...(toImage ? [toImage] : [])].map((each) => formatImage(each)).join(' → ')
          )}
          {!reason && toVersion && ` (v${toVersion})`}
        </span>
      ),
    },
  ];
  return <Table caption={t('nav.apps')} columns={columns} items={results} keyOf={nameOf} />;
}

/** Shows and edits the label selector of the app list. */
export const LabelFilter = ({ selector }: { readonly selector: string }) => (
  <>
    <button type="button" onClick={() => openDialog(() => <FilterDialog selector={selector} />)}>
      {bulkText('selector')}
      {selector && <code class="truncate">{selector}</code>}
    </button>
    {selector && (
      <button type="button" class="quiet" onClick={() => setQuery({ selector: '' })}>
        {bulkText('clear')}
      </button>
    )}
  </>
);

function FilterDialog({ selector }: { readonly selector: string }) {
  const [rules, setRules] = useState(selector.replaceAll(/,(?![^(]*\))/g, '\n').replaceAll(/(?<![=!])=(?!=)/g, '=='));
  const next = lines(rules).join().replaceAll('==', '=');
  return (
    <ActionDialog
      title={bulkText('selector')}
      action={bulkText('apply')}
      canSubmit={next === '' || parseSelector(next) !== undefined}
      onSubmit={async () => setQuery({ selector: next })}
    >
      <LineRows
        label={bulkText('rules')}
        hint={bulkText('rulesHint')}
        add={fieldText('addRule')}
        format={constraint}
        newRow={{ op: '==' }}
        columns={({ op }) => [
          { key: 'label', label: bulkText('label'), placeholder: 'tier', isRequired: true },
          { key: 'op', label: fieldText('operator'), choices: matchChoices(), isNarrow: true },
          { key: 'values', label: fieldText('value'), placeholder: op === 'in' ? 'web, api' : 'web', isRequired: true },
        ]}
        value={rules}
        onText={setRules}
      />
    </ActionDialog>
  );
}
