import { linkTo } from '../../store/link.ts';
import { me } from '../../store/permissions.ts';
import { route } from '../../store/router.ts';
import { t } from '../../text/text.ts';
import { Empty, PageHead } from '../../ui/panel.tsx';
import { Tabs } from '../../ui/tabs.tsx';
import { settingsTabs } from './settings-tabs.ts';

/** Shows the mesh-wide settings, with one tab per feature. */
export function SettingsScreen() {
  const tabs = settingsTabs();
  const current = tabs.find(({ id }) => id === route.value.query.get('tab')) ?? tabs[0];
  if (me.value === undefined || current === undefined) return <Empty title={t('state.loading')} />;
  return (
    <>
      <PageHead title={t('nav.settings')} />
      <Tabs
        label={t('nav.settings')}
        current={current.id}
        tabs={tabs.map(({ id, label }) => ({ id, label: label(), href: linkTo(['settings'], { tab: id }) }))}
      />
      <current.Content />
    </>
  );
}
