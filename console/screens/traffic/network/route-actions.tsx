import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { addressesGuardedBy } from '../../../../protocol/traffic/guarded-addresses.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { call } from '../../../api/client.ts';
import { can } from '../../../store/permissions.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { domainText } from '../../../text/domain-text.ts';
import { t } from '../../../text/text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { MoreMenu } from '../../../ui/menu.tsx';
import { LazyRouteDialog } from './add-route-button.tsx';
import { DomainDialog, hasDomain } from './domain-status.tsx';

/** Warns of the automatic names that take their access rules from a route. */
function GuardedAddresses({ route }: { readonly route: Route }) {
  const query = { stack: route.stack, app: route.app };
  const { value: ofApp = [] } = useList('listRoutes', { query, topics: ['apps'], keyOf: ({ id }) => id });
  return addressesGuardedBy(route, ofApp).map((address) => (
    <p key={address} class="problem wrap">
      {t('route.deleteOpens', { address })}
    </p>
  ));
}

/** The menu of a route. TCP and UDP routes have nothing to edit. */
export function RouteActions({ route, onDeleted }: { readonly route: Route; readonly onDeleted?: () => void }) {
  const { stack, app, id, protocol } = route;
  const confirm = () => (
    <ConfirmDialog
      title={t('route.deleteTitle', { route: formatRoute(route), app: `${stack}/${app}` })}
      action={t('action.delete')}
      description={t('route.deleteDescription')}
      onSubmit={async () => {
        await call('deleteRoute', { params: { stack, app, route: id } });
        refresh('listRoutes');
        onDeleted?.();
      }}
    >
      <GuardedAddresses route={route} />
    </ConfirmDialog>
  );
  const edit = () => <LazyRouteDialog stack={stack} app={app} route={route} />;
  const canEdit = can('route.put') && (protocol === 'http' || protocol === 'tls');
  return (
    <MoreMenu
      name={formatRoute(route)}
      items={[
        canEdit && { label: t('action.edit'), onChoose: () => openDialog(edit) },
        hasDomain(route) && {
          label: domainText('setup'),
          onChoose: () => openDialog(() => <DomainDialog route={route} />),
        },
        can('route.delete') && { label: t('action.delete'), isDanger: true, onChoose: () => openDialog(confirm) },
      ]}
    />
  );
}
