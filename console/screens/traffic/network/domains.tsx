import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { mainUrl } from '../../../../protocol/stacks/main-url.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { domainText } from '../../../text/domain-text.ts';
import { policyText } from '../../../text/policy-text.ts';
import { routeText } from '../../../text/route-text.ts';
import { t } from '../../../text/text.ts';
import { CopyButton } from '../../../ui/copy-button.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { Icon } from '../../../ui/icon.tsx';
import { openMenu } from '../../../ui/menu.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { AddRouteButton } from './add-route-button.tsx';
import { DomainStatus, hasDomain, useDomains } from './domain-status.tsx';
import { PolicyDialog } from './policy-dialog.tsx';
import { rules } from './policy-draft.ts';
import { RouteActions } from './route-actions.tsx';
import { RouteMarks, RouteWarnings } from './route-marks.tsx';
import { RouteStatus } from './route-status.tsx';
import { RouteUrl } from './route-url.tsx';
import { TemplateUrlNote } from './template-url-note.tsx';

/** Each check is a request. The other routes are checked from their menu. */
const CHECKED_MAX = 10;

/** Lists the routes of a stack, or of one of its apps, with their readiness and policies. */
export function Domains({ stack, app }: { readonly stack: string; readonly app?: string }) {
  return (
    <ResourceView of={useDomains({ stack, app })}>
      {(routes) => {
        const named = routes.filter(hasDomain).sort((a, b) => b.createdAt.localeCompare(a.createdAt));
        return (
          <div class="column">
            <RouteWarnings routes={routes} />
            <Panel title={domainText('title')} isFlush actions={<AddRouteButton stack={stack} app={app} />}>
              {routes.length === 0 ? (
                <Empty icon="network" title={domainText('none')}>
                  {domainText('noneDescription')}
                </Empty>
              ) : (
                <ul class="domains">
                  {[...named, ...routes.filter((route) => !hasDomain(route))].map((route, index) => (
                    <Domain key={route.id} route={route} isChecked={hasDomain(route) && index < CHECKED_MAX} />
                  ))}
                </ul>
              )}
            </Panel>
          </div>
        );
      }}
    </ResourceView>
  );
}

function Domain({ route, isChecked }: { readonly route: Route; readonly isChecked: boolean }) {
  const { stack, app, id, protocol, targetPort: port } = route;
  const url = mainUrl(route);
  const kind = route.internal ? 'internal' : protocol;
  const problem = route.problem ?? (route.detail === undefined ? undefined : route);
  return (
    <li aria-label={formatRoute(route)}>
      <div class="head">
        <div class="grow">
          <div class="url">
            {url === undefined ? formatRoute(route) : <RouteUrl route={route} url={url} />}
            {url !== undefined && <CopyButton value={url} name={url} />}
            <RouteMarks route={route} />
          </div>
          <p class="muted small wrap">
            <a href={linkTo(['apps', stack, app])}>{domainText('target', { app, port })}</a>
            {kind !== 'http' && ` · ${routeText(`kind.${kind}`)}`}
            {route.default === true && ` · ${t('route.isDefault')}`}
            {' · '}
            <a href={linkTo(['network', stack, app, id])}>{t('column.detail')}</a>
          </p>
        </div>
        <RouteStatus route={route} />
        <RouteActions route={route} />
      </div>
      {problem !== undefined && (
        <p class="note wrap">
          <MessageText of={problem} />
        </p>
      )}
      {isChecked && <TemplateUrlNote route={route} />}
      {isChecked && <DomainStatus route={route} />}
      {protocol === 'http' && <Policies route={route} />}
    </li>
  );
}

/** A button for each policy, and a menu that adds a rule. */
function Policies({ route }: { readonly route: Route }) {
  const canEdit = can('route.put');
  const add = (event: Event) =>
    openMenu(
      event,
      policyText('add'),
      rules.map((rule) => ({
        label: policyText(rule),
        onChoose: () => openDialog(() => <PolicyDialog route={route} rule={rule} />),
      })),
    );
  return (
    <div class="row policy-buttons">
      {route.options?.policies?.map((policy) => {
        const names = rules.filter((rule) => policy[rule] !== undefined).map((rule) => policyText(rule));
        const text = [policy.path, names.join(', ')].filter(Boolean).join(' · ');
        const edit = () => openDialog(() => <PolicyDialog route={route} policy={policy} />);
        return canEdit ? (
          <button key={text} type="button" class="compact" onClick={edit}>
            {text}
          </button>
        ) : (
          <span key={text} class="badge tone-idle">
            {text}
          </span>
        );
      })}
      {canEdit && (
        <button type="button" class="compact quiet" aria-haspopup="menu" onClick={add}>
          <Icon name="plus" size={14} />
          {policyText('add')}
        </button>
      )}
    </div>
  );
}
