import { requestDuration } from '../../../../protocol/inspection/access-log-text.ts';
import type { AccessLogLine } from '../../../../protocol/schemas/inspection/access-log.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { formatBytes, parseDuration } from '../../../../protocol/units.ts';
import { formatDateTime } from '../../../format/time.ts';
import { linkTo } from '../../../store/link.ts';
import type { AppName } from '../../../store/lists.ts';
import { route as location, setQuery } from '../../../store/router.ts';
import { ACCESS_LOG_ROWS, useAccessLog } from '../../../store/use-access-log.ts';
import { MessageText } from '../../../ui/message-text.tsx';
import '../../../style/logs.css';
import { accessLogText as text } from '../../../text/access-log-text.ts';
import { logText } from '../../../text/log-text.ts';
import { language, t } from '../../../text/text.ts';
import { Empty, Loading, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { Choice, TimeRange } from './log-filter-bar.tsx';
import { filtersAround, filtersOf, logQueryOf } from './log-filters.ts';

const statusChoices = ['2xx', '3xx', '4xx', '5xx'] as const;
const slowChoices = ['100ms', '500ms', '1s', '5s'] as const;

/** Shows the newest requests of one route, or of all routes of an app. The filters are stored in the URL. */
export function AccessLogPanel({ app, route }: { readonly app: AppName; readonly route?: Route }) {
  const { query } = location.value;
  const [status = '', slow = '', requestId = ''] = ['status', 'slow', 'request'].map((name) => query.get(name) ?? '');
  const range = filtersOf(query);
  const { since, until } = logQueryOf(range);
  const isLive = query.get('live') !== 'no' && until === undefined;
  const { lines, notices, problem } = useAccessLog(
    { stack: app.stack, app: app.app },
    {
      route: route?.id,
      since,
      until,
      status: status || undefined,
      slowMs: parseDuration(slow),
      requestId: requestId || undefined,
      follow: isLive || undefined,
    },
  );
  return (
    <Panel title={text('title')} isFlush>
      <div class="panel-body column-tight">
        <div class="log-choices row">
          <Choice
            name="status"
            label={text('status')}
            value={status}
            options={[
              ['', text('anyStatus')],
              ...statusChoices.map((each) => [each, each] as const),
              ['4xx,5xx', text('errors')],
            ]}
          />
          <Choice
            name="slow"
            label={text('duration')}
            value={slow}
            options={[['', text('anyDuration')], ...slowChoices.map((time) => [time, text('slow', { time })] as const)]}
          />
          <TimeRange filters={range} />
          <input
            type="search"
            maxLength={256}
            placeholder={text('requestId')}
            aria-label={text('requestId')}
            key={requestId}
            defaultValue={requestId}
            onChange={({ currentTarget }) => setQuery({ request: currentTarget.value.trim() })}
          />
          <label class="row check">
            <input
              type="checkbox"
              checked={isLive}
              disabled={until !== undefined}
              onChange={({ currentTarget }) => setQuery({ live: currentTarget.checked ? '' : 'no' })}
            />
            {text('live')}
          </label>
        </div>
        {route?.options?.accessLog === 'off' && <p class="note">{text('off')}</p>}
        {problem !== undefined && <ProblemBox problem={problem} />}
        {notices.map((notice) => (
          <p key={`${notice.hostName} ${notice.kind}`} class="note wrap">
            <MessageText of={notice} />
          </p>
        ))}
        {lines?.length === ACCESS_LOG_ROWS && <p class="muted small">{text('newest', { rows: ACCESS_LOG_ROWS })}</p>}
      </div>
      {lines === undefined || lines.length === 0 ? (
        problem === undefined && (lines === undefined ? <Loading /> : <Empty title={text('none')} />)
      ) : (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard
        <section class="access-log" aria-label={text('request')} tabIndex={0}>
          <Table caption={text('title')} columns={columns(app)} items={lines} keyOf={keyOf} />
        </section>
      )}
    </Panel>
  );
}

const keyOf = ({ at, hostName, requestId }: AccessLogLine): string => `${at} ${hostName} ${requestId}`;

const columns = ({ stack, app }: AppName): readonly Column<AccessLogLine>[] => [
  { label: t('time.from'), cell: ({ at }) => <time dateTime={at}>{formatDateTime(at, language.value)}</time> },
  {
    label: text('request'),
    cell: ({ method, host, path, requestId }) => (
      <div class="access-log-request">
        {`${method} ${host}${path}`}
        <p class="muted small">{requestId}</p>
      </div>
    ),
  },
  {
    label: text('status'),
    cell: ({ status, failure }) => (
      <div>
        <Status tone={status >= 500 ? 'bad' : status >= 400 ? 'warn' : 'ok'}>{status}</Status>
        <p class="muted small">{failure}</p>
      </div>
    ),
  },
  { label: text('duration'), isNumber: true, cell: ({ durationMs }) => requestDuration(durationMs) },
  { label: text('size'), isNumber: true, cell: ({ sentBytes }) => formatBytes(sentBytes) },
  {
    label: text('client'),
    cell: ({ client, user, userAgent, hostName: host }) => (
      <div title={userAgent}>
        {user === undefined ? client : `${client} (${user})`}
        <p class="muted small">{text('via', { host })}</p>
      </div>
    ),
  },
  {
    label: text('container'),
    cell: (line) =>
      line.container === undefined ? (
        '–'
      ) : (
        <a
          href={linkTo(['apps', stack, app], { tab: 'logs', ...filtersAround(line.container, line) })}
          title={logText('aroundRequest')}
        >
          {line.container}
        </a>
      ),
  },
];
