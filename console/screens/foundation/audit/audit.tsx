import type { AuditEntry } from '../../../../protocol/schemas/foundation/audit.ts';
import { formatDateTime } from '../../../format/time.ts';
import { SectionHead } from '../../../shell/section-head.tsx';
import { linkTo } from '../../../store/link.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { route, setQuery } from '../../../store/router.ts';
import { auditText } from '../../../text/audit-text.ts';
import { language, t } from '../../../text/text.ts';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchChoice, SearchField } from '../../../ui/search-field.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { AuditActions, MissingHosts } from './audit-actions.tsx';

const tones = { succeeded: 'ok', denied: 'bad', failed: 'warn' } as const;
const results = ['succeeded', 'denied', 'failed'] as const;
const spans = ['1h', '24h', '7d', '30d'];
const SHOWN = 100;

/** Shows the audit log, newest first. Every search queries all hosts, so the list is reloaded only on request. */
export function AuditScreen() {
  const { text = '', result = '', since = '', cursor } = Object.fromEntries(route.value.query);
  const filter = Object.fromEntries(Object.entries({ text, result, since }).filter(([, value]) => value !== ''));
  const page = useItem('listAudit', { query: { ...filter, limit: SHOWN, cursor } });
  return (
    <>
      <SectionHead
        filters={
          <>
            <SearchField label={auditText('search')} value={text} onText={(text) => setQuery({ text, cursor: '' })} />
            <SearchChoice
              label={auditText('result')}
              value={result}
              all={auditText('anyResult')}
              options={results.map((one) => [one, auditText(one)])}
              onChoice={(result) => setQuery({ result, cursor: '' })}
            />
            <SearchChoice
              label={t('time.from')}
              value={since}
              all={t('time.any')}
              options={spans.map((one) => [one, t('time.last', { since: one })])}
              onChoice={(since) => setQuery({ since, cursor: '' })}
            />
            <AuditActions filter={filter} />
          </>
        }
      />
      <ResourceView of={page}>
        {({ items, nextCursor, missing }) => (
          <Panel
            title={auditText('entries')}
            isFlush
            actions={
              <>
                {cursor !== undefined && <a href={linkTo(['audit'], filter)}>{t('event.newest')}</a>}
                {nextCursor !== undefined && (
                  <a href={linkTo(['audit'], { ...filter, cursor: nextCursor })}>{t('event.older')}</a>
                )}
                <button type="button" class="quiet" onClick={() => refresh('listAudit')}>
                  {auditText('refresh')}
                </button>
              </>
            }
          >
            <MissingHosts missing={missing} />
            {items.length === 0 ? (
              <Empty icon="audit" title={auditText('none')} />
            ) : (
              <Table caption={auditText('entries')} columns={columns()} items={items} keyOf={({ hash }) => hash} />
            )}
          </Panel>
        )}
      </ResourceView>
    </>
  );
}

const columns = (): Column<AuditEntry>[] => [
  {
    label: auditText('time'),
    cell: ({ at }) => (
      <time class="nowrap" dateTime={at}>
        {formatDateTime(at, language.value)}
      </time>
    ),
  },
  {
    label: auditText('actor'),
    cell: ({ actor, source }) => (
      <div class="wrap audit-actor">
        {actor ?? <i>{auditText('anonymous')}</i>}
        <div class="muted small">{source}</div>
      </div>
    ),
  },
  {
    label: auditText('action'),
    cell: ({ action, target, details }) => (
      <div class="wrap">
        <strong>{action}</strong> <span class="mono">{target}</span>
        <div class="muted small" title={details?.join(' ')}>
          {details?.join(' · ').replaceAll(/(sha256:\w{12})\w{52}/g, '$1…')}
        </div>
      </div>
    ),
  },
  { label: auditText('team'), cell: ({ teams }) => teams?.join(', ') },
  { label: t('host.one'), cell: ({ hostName }) => <span class="nowrap">{hostName}</span> },
  {
    label: auditText('result'),
    cell: ({ result, code, count }) => (
      <div>
        <Status tone={tones[result]}>
          {auditText(result)}
          {count !== undefined && ` ×${count}`}
        </Status>
        <div class="muted small">{code}</div>
      </div>
    ),
  },
];
