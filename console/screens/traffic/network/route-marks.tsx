import type { Route, RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import type { accessRules, RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { call } from '../../../api/client.ts';
import type { AppName } from '../../../store/lists.ts';
import { can } from '../../../store/permissions.ts';
import { refresh } from '../../../store/resource.ts';
import { routeText } from '../../../text/route-text.ts';
import { t } from '../../../text/text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { Icon } from '../../../ui/icon.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Badge } from '../../../ui/status.tsx';

/** Importing the value would load the schemas with every list of routes. The type keeps the two equal. */
const restrictions: typeof accessRules = ['allow', 'deny', 'basicAuth', 'forwardAuth', 'teamOnly'];

/** Marks a route that follows a role, or is protected, in maintenance, or involved in a bypass. */
export function RouteMarks({ route }: { readonly route: Route }) {
  const mark = (name: 'protected' | 'maintenance', tone: 'ok' | 'warn', has: (policy: RoutePolicy) => unknown) => {
    const paths = route.options?.policies?.filter(has).map(({ path }) => path) ?? [];
    if (paths.length === 0) return null;
    const isWhole = paths.some((path) => path === undefined || path === route.path?.toLowerCase());
    return (
      <Badge tone={tone} title={isWhole ? undefined : paths.join(', ')}>
        {routeText(isWhole ? `mark.${name}` : `mark.${name}Partly`)}
      </Badge>
    );
  };
  return (
    <span class="labels">
      {mark('protected', 'ok', (policy) => restrictions.some((rule) => policy[rule]))}
      {route.previewOf !== undefined && Boolean(route.inheritedRules?.length) && (
        <Badge tone="ok" title={route.inheritedRules?.join(', ')}>
          {routeText('mark.inherited', { stack: route.previewOf })}
        </Badge>
      )}
      {route.previewOf === undefined && !route.isOfFork && route.state === 'active' && route.inheritedRules && (
        <Badge tone="ok" title={route.inheritedRules.join(', ')}>
          {routeText('mark.ofNamedRoutes')}
        </Badge>
      )}
      {route.isOfFork && route.inheritedRules?.includes('teamOnly') && (
        <Badge tone="ok">{routeText('mark.protected')}</Badge>
      )}
      {route.role !== undefined && (
        <Badge tone="ok" title={t('replicaRole.routeHint')}>
          {route.role}
        </Badge>
      )}
      {mark('maintenance', 'warn', ({ maintenance }) => maintenance)}
      {route.publicPortWarning !== undefined && <Badge tone="warn">{routeText('mark.needsHttps')}</Badge>}
      {route.warnings !== undefined && <Badge tone="bad">{routeText('mark.bypass')}</Badge>}
    </span>
  );
}

interface WarningsProps {
  readonly routes: readonly Route[];
  /** Whether the routes do not exist yet, so that nothing can be closed. */
  readonly isPlan?: boolean;
}

/** Lists the routes that do not work at the public HTTP port, and the ways around access policies. */
export const RouteWarnings = ({ routes, isPlan = false }: WarningsProps) => (
  <>
    {routes.map((route) => (
      <PublicPortWarning key={route.id} route={route} />
    ))}
    <Bypasses routes={routes} isPlan={isPlan} />
  </>
);

export const PublicPortWarning = ({ route: { publicPortWarning } }: { readonly route: Route }) =>
  publicPortWarning === undefined ? null : (
    <p class="note tone-warn wrap" role="status">
      <MessageText of={publicPortWarning} />
    </p>
  );

/** The request in a warning's `next`. */
interface Closing {
  readonly params: AppName;
  readonly body: RouteRequest;
}

function CloseButton({ params, body }: Closing) {
  const route = formatRoute(body);
  const confirm = () => (
    <ConfirmDialog
      title={routeText('closeBypasses', { route })}
      action={routeText('closeAction')}
      description={routeText('closeDescription', {
        route,
        app: `${params.stack}/${params.app}`,
        port: String(body.targetPort),
      })}
      onSubmit={async () => {
        await call('addRoute', { params, query: { closeBypasses: true }, body });
        refresh('listRoutes');
      }}
    />
  );
  return (
    <button type="button" onClick={() => openDialog(confirm)}>
      {routeText('closeBypasses', { route })}
    </button>
  );
}

function Bypasses({ routes, isPlan }: WarningsProps) {
  // Both routes of a bypass have the same warning.
  const byText = new Map(routes.flatMap(({ warnings = [] }) => warnings).map((each) => [each.detail, each]));
  if (byText.size === 0) return null;
  const offered = isPlan || !can('route.put') ? [] : [...byText.values()].flatMap(({ next }) => next ?? []);
  const closings = new Map(offered.map((next) => [JSON.stringify(next), next as unknown as Closing]));
  return (
    <div class="problem" role="status">
      <Icon name="warning" />
      <div class="grow">
        <strong>{routeText('bypassTitle')}</strong>
        {[...byText].map(([text, warning]) => (
          <p key={text}>
            <MessageText of={warning} />
          </p>
        ))}
        {[...closings].map(([key, { params, body }]) => (
          <CloseButton key={key} params={params} body={body} />
        ))}
      </div>
    </div>
  );
}
