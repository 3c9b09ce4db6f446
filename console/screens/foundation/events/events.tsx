import { SectionHead } from '../../../shell/section-head.tsx';
import { linkTo } from '../../../store/link.ts';
import { useApps, useEvents, useHosts } from '../../../store/lists.ts';
import { route, setQuery } from '../../../store/router.ts';
import { severityText } from '../../../text/severity-text.ts';
import { t } from '../../../text/text.ts';
import { EventList } from '../../../ui/event-list.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchChoice, SearchField } from '../../../ui/search-field.tsx';

/** Prefixes of event kinds. Shells and images have several top-level names, so their patterns have no dot. */
const kinds = [
  'app.*',
  'version.*',
  'stack.*',
  'cluster.*',
  'container.*',
  'shell*',
  'log-forward.*',
  'host.*',
  'engine.*',
  'rebalance.*',
  'member.*',
  'token.*',
  'access-token.*',
  'operation.*',
  'build*',
  'run.*',
  'cron.*',
  'autoscale.*',
  'route.*',
  'certificate.*',
  'volume.*',
  'backup.*',
  'drill.*',
  'update.*',
  'image*',
  'repository.*',
  'namespace.*',
  'upstream.*',
  'catalog.*',
];
const severities = ['warning', 'error'] as const;
const spans = ['1h', '6h', '24h'];
const SHOWN = 200;

/** Shows the live timeline of the mesh, newest first. The filters are stored in the URL. */
export function EventsScreen() {
  const chosen = Object.fromEntries(route.value.query);
  const { kind = '', text = '', host = '', app = '', actor = '', since = '', before = '' } = chosen;
  const { value: hosts = [] } = useHosts();
  const { value: apps = [] } = useApps();
  const [stack = '', name = ''] = app.split('/');
  const asked = { kind, text, host, stack, app: name, before, actor, since: spans.includes(since) ? since : '' };
  const severity = severities.find((one) => one === chosen.severity) ?? '';
  const filter = Object.fromEntries(Object.entries({ ...asked, severity }).filter(([, value]) => value !== ''));
  const result = useEvents({ limit: SHOWN, ...filter });
  return (
    <>
      <SectionHead
        filters={
          <>
            <SearchField label={t('event.search')} value={text} onText={(text) => setQuery({ text })} />
            <SearchChoice
              label={t('event.kind')}
              value={kind}
              all={t('filter.anyKind')}
              options={kinds.map((one) => [one, one])}
              onChoice={(kind) => setQuery({ kind })}
            />
            <SearchChoice
              label={severityText('label')}
              value={severity}
              all={severityText('any')}
              options={severities.map((one) => [one, severityText(one)])}
              onChoice={(severity) => setQuery({ severity })}
            />
            <SearchChoice
              label={t('host.one')}
              value={host}
              all={t('filter.anyHost')}
              options={hosts.map(({ id, name }) => [id, name])}
              onChoice={(host) => setQuery({ host })}
            />
            <SearchChoice
              label={t('app.one')}
              value={app}
              all={t('filter.anyApp')}
              options={apps.map(({ stack, name }) => [`${stack}/${name}`, `${stack}/${name}`])}
              onChoice={(app) => setQuery({ app })}
            />
            <SearchChoice
              label={t('time.from')}
              value={since}
              all={t('time.any')}
              options={spans.map((one) => [one, t('time.last', { since: one })])}
              onChoice={(since) => setQuery({ since })}
            />
            {actor !== '' && (
              <button type="button" onClick={() => setQuery({ actor: '' })}>
                {t('event.allActors', { actor })}
              </button>
            )}
          </>
        }
      />
      <ResourceView of={result}>
        {(events) => (
          <Panel
            title={t('event.many')}
            isFlush
            actions={
              <>
                {before !== '' && <a href={linkTo(['events'], { ...chosen, before: '' })}>{t('event.newest')}</a>}
                {events.length === SHOWN && (
                  <a href={linkTo(['events'], { ...chosen, before: events[0]?.id })}>{t('event.older')}</a>
                )}
              </>
            }
          >
            <EventList
              events={events}
              emptyText={t(Object.keys(filter).length === 0 ? 'event.none' : 'filter.noResults')}
            />
          </Panel>
        )}
      </ResourceView>
    </>
  );
}
