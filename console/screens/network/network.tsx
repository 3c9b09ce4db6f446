import { linkTo } from '../../store/link.ts';
import { canReadMesh } from '../../store/permissions.ts';
import { route } from '../../store/router.ts';
import { t } from '../../text/text.ts';
import { PageHead } from '../../ui/panel.tsx';
import { Tabs } from '../../ui/tabs.tsx';
import { CertificatesTab } from './certificates-tab.tsx';
import { NetworksTab } from './networks-tab.tsx';
import { RoutesPanel } from './routes-panel.tsx';

const tabs = ['routes', 'networks', 'certificates'] as const;

/** Shows the routes, with tabs for networks and certificates. */
export function NetworkScreen() {
  const tab = tabs.find((one) => one === route.value.query.get('tab')) ?? 'routes';
  return (
    <>
      <PageHead title={t('nav.network')} />
      <Tabs
        label={t('nav.network')}
        current={tab}
        tabs={tabs
          .filter((id) => id !== 'certificates' || canReadMesh())
          .map((id) => ({
            id,
            label: t(`network.tab.${id}`),
            href: linkTo(['network'], { tab: id === 'routes' ? undefined : id }),
          }))}
      />
      {tab === 'routes' && <RoutesPanel />}
      {tab === 'networks' && <NetworksTab />}
      {tab === 'certificates' && <CertificatesTab />}
    </>
  );
}
