import { useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { UsageDetail, UsageReport, UsageRow } from '../../../../protocol/schemas/tenancy/quota.ts';
import { usagePrices } from '../../../../protocol/schemas/tenancy/quota.ts';
import { open } from '../../../api/client.ts';
import { saveFile } from '../../../api/files.ts';
import { problemOf } from '../../../api/problem.ts';
import { useItem } from '../../../store/resource.ts';
import { route, setQuery } from '../../../store/router.ts';
import { quotaText } from '../../../text/quota-text.ts';
import { t } from '../../../text/text.ts';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchChoice } from '../../../ui/search-field.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { SettingButton } from '../../foundation/resources/setting-button.tsx';

const SHOWN_ROWS_MAX = 500;

function pastMonths(): string[] {
  const now = new Date();
  const startOf = (monthsAgo: number) => new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - monthsAgo));
  return Array.from({ length: 12 }, (_, index) =>
    startOf(index + 1)
      .toISOString()
      .slice(0, 7),
  );
}

/** Shows the usage report of one month. The filters are stored in the URL. */
export function UsagePanel({ teams }: { readonly teams: readonly string[] }) {
  const { month = '', team = '', by: chosen = '' } = Object.fromEntries(route.value.query);
  const by = chosen === 'team' || chosen === 'day' ? chosen : 'app';
  const query = { by, ...(month && { month }), ...(team && { team }) } as const;
  const result = useItem('getUsageReport', { query, topics: ['members'], pollMs: 60_000 });
  const [problem, setProblem] = useState<Problem>();
  const download = async (report: UsageReport) => {
    setProblem(undefined);
    try {
      saveFile(
        await (await open('getUsageReport', { query: { ...query, format: 'csv' } })).blob(),
        `usage-${report.month}.csv`,
      );
    } catch (error) {
      setProblem(problemOf(error));
    }
  };
  const loaded = result.value;
  const actions = (
    <div class="row panel-filters">
      <SearchChoice
        label={quotaText('month')}
        value={month}
        all={quotaText('thisMonth')}
        options={pastMonths().map((one) => [one, one])}
        onChoice={(month) => setQuery({ month })}
      />
      <SearchChoice
        label={quotaText('team')}
        value={team}
        all={quotaText('allTeams')}
        options={teams.map((one) => [one, one])}
        onChoice={(team) => setQuery({ team })}
      />
      <SearchChoice
        label={quotaText('detail')}
        value={chosen}
        all={quotaText('byApp')}
        options={[
          ['team', quotaText('byTeam')],
          ['day', quotaText('byDay')],
        ]}
        onChoice={(by) => setQuery({ by })}
      />
      <button type="button" disabled={!loaded} onClick={() => loaded && void download(loaded)}>
        {quotaText('download')}
      </button>
      <SettingButton kind={usagePrices} label={quotaText('setPrices')} />
    </div>
  );
  return (
    <Panel title={quotaText('usage')} isFlush actions={actions}>
      {problem !== undefined && <ProblemBox problem={problem} />}
      {(loaded?.rows.length ?? 0) > SHOWN_ROWS_MAX && <p class="panel-body muted">{quotaText('truncated')}</p>}
      <ResourceView of={result}>
        {(report) =>
          report.rows.length === 0 ? (
            <Empty title={quotaText('noUsage')}>{quotaText('noUsageHint')}</Empty>
          ) : (
            <Table
              caption={quotaText('usage')}
              columns={columns(report, by)}
              items={report.rows.slice(0, SHOWN_ROWS_MAX)}
              keyOf={(row) => [row.day, row.team, row.stack, row.app].join('/')}
            />
          )
        }
      </ResourceView>
    </Panel>
  );
}

function columns({ prices, rows }: UsageReport, by: UsageDetail): readonly Column<UsageRow>[] {
  const amount = (field: keyof UsageRow & `${string}${'Hours' | 'Days'}`): Column<UsageRow> => ({
    label: quotaText(field),
    isNumber: true,
    cell: (row) => row[field]?.toFixed(3),
  });
  const all: readonly (Column<UsageRow> | false)[] = [
    by === 'day' && { label: quotaText('day'), cell: ({ day }) => day },
    { label: quotaText('team'), cell: ({ team }) => team },
    by !== 'team' && {
      label: t('app.one'),
      cell: ({ stack, app }) =>
        app === undefined ? <span class="muted">{quotaText('other')}</span> : `${stack}/${app}`,
    },
    amount('memoryGibHours'),
    amount('cpuHours'),
    amount('storageGibDays'),
    ...(['volumeGibDays', 'backupGibDays', 'buildHours'] as const)
      .filter((field) => rows.some((row) => row[field]))
      .map(amount),
    rows[0]?.cost !== undefined && {
      label: quotaText('cost'),
      isNumber: true,
      cell: ({ cost = 0 }) => `${cost.toFixed(2)} ${prices.currency ?? ''}`,
    },
  ];
  return all.filter((column) => column !== false);
}
