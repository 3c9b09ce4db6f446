import { useState } from 'preact/hooks';
import type { Drill, DrillSchedule, StackDrills } from '../../../../protocol/schemas/data/drill.ts';
import { parseDuration } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { lines } from '../../../format/rules.ts';
import { formatDateTime, formatElapsed } from '../../../format/time.ts';
import { linkTo } from '../../../store/link.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { drillText as text } from '../../../text/drill-text.ts';
import { forkText } from '../../../text/fork-text.ts';
import { detailText, language, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { SecretNames } from '../../workloads/fields/common-rows.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';
import { describeSchedule, ScheduleField, TimeZoneField } from '../../workloads/fields/schedule-field.tsx';
import { DialogButton } from '../builds/dialog-button.tsx';

type Props = { readonly stack: string };

const tones = { waiting: 'idle', restoring: 'busy', passed: 'ok', failed: 'bad', cancelled: 'idle' } as const;
const useDrills = (stack: string) => useItem('listDrills', { query: { stack }, topics: ['volumes'] });
const andRefresh = (request: Promise<unknown>) => request.then(() => refresh('listDrills'));

/** Shows a failed or missed drill at the top of the stack's page. */
export const DrillProblems = ({ stack }: Props) => <Notices of={useDrills(stack).value?.items[0]?.problems ?? []} />;

function Result({ drill: { result, phase, operationId, problem, notices } }: { readonly drill: Drill }) {
  const state = result ?? (phase === 'waiting' ? phase : 'restoring');
  const status = <Status tone={tones[state]}>{text(state)}</Status>;
  return (
    <div class="wrap">
      {operationId ? <a href={linkTo(['operations', operationId])}>{status}</a> : status}
      {[...(problem ? [problem] : []), ...notices].map((each) => (
        <div key={each.detail} class="muted small lines">
          {detailText(each)}
        </div>
      ))}
    </div>
  );
}

const columns = (): readonly Column<Drill>[] => [
  { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
  { label: t('column.state'), cell: (drill) => <Result drill={drill} /> },
  { label: text('backup'), cell: ({ backup }) => (backup ? <code>{backup}</code> : '–') },
  { label: text('restoreTime'), cell: ({ restoreMs }) => (restoreMs === undefined ? '–' : formatElapsed(restoreMs)) },
];

/** Lists the drills of a stack, and runs and schedules them. */
export function DrillsPanel({ stack }: Props) {
  const result = useDrills(stack);
  const [status] = result.value?.items ?? [];
  const { schedule, nextAt, drills = [] } = status ?? {};
  const next =
    schedule &&
    nextAt &&
    text('next', {
      schedule: describeSchedule(schedule.schedule.expression),
      time: formatDateTime(nextAt, language.value),
    });
  return (
    <Panel title={text('title')} isFlush actions={status && <Actions status={status} />}>
      <ResourceView of={result}>
        {() =>
          drills.length === 0 ? (
            <Empty title={text('none')}>{next || text('description')}</Empty>
          ) : (
            <>
              <Table
                caption={text('title')}
                columns={columns()}
                items={drills}
                keyOf={({ number }) => String(number)}
              />
              {next && <p class="panel-body muted small">{next}</p>}
            </>
          )
        }
      </ResourceView>
    </Panel>
  );
}

function Actions({ status: { stack, schedule, drills, problems } }: { readonly status: StackDrills }) {
  const params = { stack };
  return (
    <>
      {drills[0] && drills[0].result === undefined ? (
        <DialogButton permission="stack.fork" label={text('cancel')}>
          <ActionDialog
            title={stack}
            action={text('cancel')}
            onSubmit={() => andRefresh(call('cancelDrill', { params, body: {} }))}
          />
        </DialogButton>
      ) : (
        <DialogButton permission="stack.fork" label={text('run')}>
          <DrillDialog stack={stack} action="run" saved={schedule} />
        </DialogButton>
      )}
      <DialogButton permission="stack.fork" label={text('schedule')}>
        <DrillDialog stack={stack} action="schedule" saved={schedule} />
      </DialogButton>
      {(schedule ?? problems[0]) && (
        <DialogButton permission="stack.fork" label={text('turnOff')}>
          <ActionDialog
            title={stack}
            action={text('turnOff')}
            onSubmit={() => andRefresh(call('deleteDrillSchedule', { params }))}
          >
            <p>{text('turnOffDescription')}</p>
          </ActionDialog>
        </DialogButton>
      )}
    </>
  );
}

function DrillDialog({
  stack,
  action,
  saved,
}: Props & { readonly action: 'run' | 'schedule'; readonly saved: DrillSchedule | undefined }) {
  const [draft, setDraft] = useState({
    expression: saved?.schedule.expression ?? '@weekly',
    timeZone: saved?.schedule.timeZone ?? 'UTC',
    secrets: saved?.secrets?.join('\n') ?? '',
    deadline: saved?.healthyDeadlineMs ? `${saved.healthyDeadlineMs / 1_000}s` : '',
  });
  const [allowMissing, setAllowMissing] = useState(saved?.allowMissing ?? false);
  const field = (name: keyof typeof draft) => ({
    value: draft[name],
    onText: (value: string) => setDraft({ ...draft, [name]: value }),
  });
  const { expression, timeZone, deadline } = draft;
  const healthyDeadlineMs = parseDuration(deadline);
  const isValid = deadline === '' || healthyDeadlineMs !== undefined;
  const params = { stack };
  const body = {
    secrets: lines(draft.secrets),
    allowMissing,
    ...(healthyDeadlineMs !== undefined && { healthyDeadlineMs }),
  };
  const onSubmit = () =>
    andRefresh(
      action === 'run'
        ? call('startDrill', { params, body })
        : call('putDrillSchedule', { params, body: { ...body, schedule: { expression, timeZone } } }),
    );
  return (
    <ActionDialog title={stack} action={text(action)} canSubmit={isValid} onSubmit={onSubmit}>
      <p>{text('description')}</p>
      {action === 'schedule' && (
        <div class="form-grid">
          <ScheduleField label={text('expression')} {...field('expression')} />
          <TimeZoneField {...field('timeZone')} />
        </div>
      )}
      <SecretNames stack={stack} label={forkText('secrets')} hint={forkText('secretsHint')} {...field('secrets')} />
      <QuantityField
        unit="duration"
        suffix="m"
        label={text('deadline')}
        hint={text('deadlineHint')}
        error={isValid ? undefined : t('form.invalid')}
        {...field('deadline')}
      />
      <CheckField label={text('emptyVolumes')} isChecked={allowMissing} onCheck={setAllowMissing} />
    </ActionDialog>
  );
}
