import { SectionHead } from '../../../shell/section-head.tsx';
import { route } from '../../../store/router.ts';
import { CertificatesTab } from './certificates-tab.tsx';
import { NetworksTab } from './networks-tab.tsx';
import { RoutesPanel } from './routes-panel.tsx';

const tabs = ['routes', 'networks', 'certificates'] as const;

/** Shows the routes, with tabs for networks and certificates. */
export function NetworkScreen() {
  const tab = tabs.find((one) => one === route.value.query.get('tab')) ?? 'routes';
  return (
    <>
      <SectionHead />
      {tab === 'routes' && <RoutesPanel />}
      {tab === 'networks' && <NetworksTab />}
      {tab === 'certificates' && <CertificatesTab />}
    </>
  );
}
