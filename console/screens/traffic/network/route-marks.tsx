import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import type { accessRules, RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { routeText } from '../../../text/route-text.ts';
import { t } from '../../../text/text.ts';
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

/** Lists the routes that do not work at the public HTTP port, and the ways around access policies. */
export const RouteWarnings = ({ routes }: { readonly routes: readonly Route[] }) => (
  <>
    {routes.map((route) => (
      <PublicPortWarning key={route.id} route={route} />
    ))}
    <Bypasses routes={routes} />
  </>
);

export const PublicPortWarning = ({ route: { publicPortWarning } }: { readonly route: Route }) =>
  publicPortWarning === undefined ? null : (
    <p class="note tone-warn wrap" role="status">
      <MessageText of={publicPortWarning} />
    </p>
  );

function Bypasses({ routes }: { readonly routes: readonly Route[] }) {
  // Both routes of a bypass have the same warning.
  const byText = new Map(routes.flatMap(({ warnings = [] }) => warnings).map((each) => [each.detail, each]));
  if (byText.size === 0) return null;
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
      </div>
    </div>
  );
}
