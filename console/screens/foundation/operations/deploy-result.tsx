import type { Database } from '../../../../protocol/schemas/data/database.ts';
import type { SecretRestart } from '../../../../protocol/schemas/workloads/secret.ts';
import { namedFirst, urlToOpen } from '../../../../protocol/stacks/main-url.ts';
import { operationState } from '../../../format/state.ts';
import { linkTo } from '../../../store/link.ts';
import { useOperation } from '../../../store/lists.ts';
import { useList } from '../../../store/resource.ts';
import { databaseText } from '../../../text/database-text.ts';
import { newText } from '../../../text/new-text.ts';
import { t } from '../../../text/text.ts';
import { Copyable, CopyButton } from '../../../ui/copy-button.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Facts } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { ConnectionDialog } from '../../data/databases/database-dialogs.tsx';
import { databaseHref, engineOf, useDatabases } from '../../data/databases/display.tsx';
import type { Linking } from '../../data/databases/link-when-ready.ts';
import { DatabaseLinksPanel } from '../../data/databases/links-panel.tsx';
import { DialogButton } from '../../stacks/builds/dialog-button.tsx';
import { canOpen } from '../../traffic/network/display.ts';
import { RouteUrl } from '../../traffic/network/route-url.tsx';

const URLS_MAX = 8;
const RESTARTS_FOLLOWED_MAX = 16;

interface Subject {
  readonly stack: string;
  /** Absent for a stack. */
  readonly app?: string | undefined;
}

/** Shows where to reach what a deploy has started: its URLs, or the connection details of a database. */
export function DeployResult({ stack, app, linking }: Subject & { readonly linking: Linking | undefined }) {
  const { value: databases, problem } = useDatabases();
  const database = databases?.find((each) => each.stack === stack && each.name === app);
  if (database) return <DatabaseResult database={database} linking={linking} />;
  if (app !== undefined && databases === undefined && problem === undefined) return null;
  const place = app === undefined ? ['stacks', stack] : ['apps', stack, app];
  return (
    <section class="panel result" aria-label={newText('result')}>
      <h2>{newText('deployed', { name: place.slice(1).join('/') })}</h2>
      <Urls stack={stack} app={app} fallback={newText('noUrl')} />
      <div class="row">
        <a class="button" href={linkTo(place)}>
          {newText(app === undefined ? 'openStack' : 'openApp')}
        </a>
        <a class="button" href={linkTo([...place, 'logs'])}>
          {t('app.tab.logs')}
        </a>
        <a class="button" href={app === undefined ? linkTo([...place, 'domains']) : linkTo(place, { tab: 'network' })}>
          {newText('domains')}
        </a>
      </div>
    </section>
  );
}

/** Lists one URL for each public route. The first one that a browser can open is large. */
const hasPath = (url: string): boolean => /\/\/[^/]+\/./.test(url);

function Urls({ fallback, ...query }: Subject & { readonly fallback?: string }) {
  const result = useList('listRoutes', { query, topics: ['apps', 'members'], keyOf: ({ id }) => id });
  return (
    <ResourceView of={result}>
      {(routes) => {
        const served = namedFirst(routes)
          .flatMap((route) => {
            const url = route.internal ? undefined : urlToOpen(route);
            return url === undefined ? [] : { route, url, isWeb: canOpen(route, url) };
          })
          .toSorted((a, b) => Number(b.isWeb) - Number(a.isWeb) || Number(hasPath(a.url)) - Number(hasPath(b.url)));
        if (served.length === 0) return fallback && <p class="muted">{fallback}</p>;
        return (
          <ul aria-label={t('route.urls')}>
            {served.slice(0, URLS_MAX).map(({ route, url, isWeb }, index) => (
              <li key={route.id} class={index === 0 && isWeb ? 'result-url' : undefined}>
                <RouteUrl route={route} url={url} /> <CopyButton value={url} name={url} />{' '}
                {served.length > 1 && <span class="muted small">{`${route.app}:${route.targetPort}`}</span>}
              </li>
            ))}
          </ul>
        );
      }}
    </ResourceView>
  );
}

function DatabaseResult({ database, linking }: { readonly database: Database; readonly linking: Linking | undefined }) {
  const { value: linked, problem } = linking?.value ?? {};
  const [link] = linked?.links ?? [];
  return (
    <>
      <section class="panel result" aria-label={newText('result')}>
        <h2>{newText('ready', { engine: engineOf(database) })}</h2>
        <Facts
          facts={[
            [
              t('column.address'),
              <Copyable key="address" name={t('column.address')} value={`${database.host}:${database.port}`} />,
            ],
            [databaseText('user'), database.user],
            [databaseText('databaseName'), database.databaseName],
          ]}
        />
        <div class="row">
          <DialogButton permission="shell.open" label={databaseText('showConnection')}>
            <ConnectionDialog database={database} />
          </DialogButton>
          <a class="button" href={databaseHref(database)}>
            {newText('openDatabase')}
          </a>
        </div>
        {linking && !linked && !problem && <Status tone="busy">{newText('linking')}</Status>}
        {linked?.notices.map((notice) => (
          <p key={notice.detail} class="note wrap">
            <MessageText of={notice} />
          </p>
        ))}
        {linked?.restarts?.map((restart, index) => (
          <Restart key={`${restart.app} ${restart.cluster}`} {...restart} isFollowed={index < RESTARTS_FOLLOWED_MAX} />
        ))}
        {link && <Urls stack={link.stack} app={link.app} />}
      </section>
      {problem && (
        <ProblemBox problem={problem}>
          <p>{newText('notLinked')}</p>
        </ProblemBox>
      )}
      <DatabaseLinksPanel database={database} />
    </>
  );
}

function Restart({ app, operationId, problem, isFollowed }: SecretRestart & { readonly isFollowed: boolean }) {
  if (operationId === undefined) return problem ? <ProblemBox problem={problem} /> : null;
  return (
    <div class="row">
      <a href={linkTo(['operations', operationId])}>{newText('restartOf', { app })}</a>
      {isFollowed && <OperationStatus id={operationId} />}
    </div>
  );
}

function OperationStatus({ id }: { readonly id: string }) {
  const { value } = useOperation(id);
  const state = value && operationState(value);
  return state ? <Status tone={state.tone}>{t(state.label)}</Status> : null;
}
