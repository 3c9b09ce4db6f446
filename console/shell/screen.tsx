import { OverviewScreen } from '../screens/health/overview/overview.tsx';
import { route } from '../store/router.ts';
import { t } from '../text/text.ts';
import { IfAllowed } from '../ui/if-allowed.tsx';
import { lazy } from '../ui/lazy.tsx';
import { Empty } from '../ui/panel.tsx';

// These screens are loaded on first use, to keep the first load within its size budget.
const AccessScreen = lazy(async () => (await import('../screens/foundation/access/access.tsx')).AccessScreen);
const AccountScreen = lazy(async () => (await import('../screens/foundation/users/account.tsx')).AccountScreen);
const AppsScreen = lazy(async () => (await import('../screens/workloads/apps/apps.tsx')).AppsScreen);
const AuditScreen = lazy(async () => (await import('../screens/foundation/audit/audit.tsx')).AuditScreen);
const BuildScreens = lazy(async () => (await import('../screens/stacks/builds/build-screens.tsx')).BuildScreens);
const ContainerScreen = lazy(
  async () => (await import('../screens/workloads/containers/container.tsx')).ContainerScreen,
);
const DeployScreen = lazy(async () => (await import('../screens/workloads/deploy/deploy.tsx')).DeployScreen);
const EventsScreen = lazy(async () => (await import('../screens/foundation/events/events.tsx')).EventsScreen);
const HostScreen = lazy(async () => (await import('../screens/foundation/hosts/host.tsx')).HostScreen);
const HostsScreen = lazy(async () => (await import('../screens/foundation/hosts/hosts.tsx')).HostsScreen);
const ImageScreen = lazy(async () => (await import('../screens/images/registry/image.tsx')).ImageScreen);
const ImagesScreen = lazy(async () => (await import('../screens/images/registry/images.tsx')).ImagesScreen);
const NetworkScreen = lazy(async () => (await import('../screens/traffic/network/network.tsx')).NetworkScreen);
const NewScreen = lazy(async () => (await import('../screens/stacks/new/new.tsx')).NewScreen);
const OperationScreen = lazy(
  async () => (await import('../screens/foundation/operations/operation.tsx')).OperationScreen,
);
const OperationsScreen = lazy(
  async () => (await import('../screens/foundation/operations/operations.tsx')).OperationsScreen,
);
const QuotasScreen = lazy(async () => (await import('../screens/tenancy/quotas/quotas.tsx')).QuotasScreen);
const RecordScreen = lazy(async () => (await import('../screens/health/records/record.tsx')).RecordScreen);
const RepositoryScreen = lazy(async () => (await import('../screens/images/registry/repository.tsx')).RepositoryScreen);
const RouteScreen = lazy(async () => (await import('../screens/traffic/network/route.tsx')).RouteScreen);
const SettingsScreen = lazy(async () => (await import('../screens/foundation/settings/settings.tsx')).SettingsScreen);
const StackForm = lazy(async () => (await import('../screens/stacks/deploys/stack-form.tsx')).StackForm);
const StackScreen = lazy(async () => (await import('../screens/stacks/deploys/stack.tsx')).StackScreen);
const StacksScreen = lazy(async () => (await import('../screens/stacks/deploys/stacks.tsx')).StacksScreen);
const TeamScreen = lazy(async () => (await import('../screens/tenancy/teams/team.tsx')).TeamScreen);
const TeamsScreen = lazy(async () => (await import('../screens/tenancy/teams/teams.tsx')).TeamsScreen);
const TemplateScreens = lazy(
  async () => (await import('../screens/stacks/deploys/templates/templates.tsx')).TemplateScreens,
);
const TopologyScreen = lazy(async () => (await import('../screens/workloads/topology/topology.tsx')).TopologyScreen);
const UsersScreen = lazy(async () => (await import('../screens/foundation/users/users.tsx')).UsersScreen);
const VolumeScreen = lazy(async () => (await import('../screens/storage/volumes/volume.tsx')).VolumeScreen);
const VolumesScreen = lazy(async () => (await import('../screens/storage/volumes/volumes.tsx')).VolumesScreen);

/** Renders the screen that the URL selects, such as `#/apps/STACK/APP`, or "Page not found". */
export function Screen() {
  const [noun = 'overview', first, second, third] = route.value.parts;
  switch (noun) {
    case 'overview':
      return <OverviewScreen />;
    case 'topology':
      return <TopologyScreen />;
    case 'hosts':
      return first === undefined ? <HostsScreen /> : <HostScreen key={first} id={first} />;
    case 'apps':
      if (first === undefined || second === undefined) return <AppsScreen />;
      return <StackScreen key={first} name={first} app={second} />;
    case 'containers':
      if (first === undefined) return <TopologyScreen />;
      return <ContainerScreen key={first} id={first} section={second} />;
    case 'new':
      return <NewScreen key={route.value.parts.join('/')} />;
    case 'deploy':
      return (
        <IfAllowed permission="app.deploy" fallback={<NotFound />}>
          <DeployScreen />
        </IfAllowed>
      );
    case 'stacks':
      return first === undefined ? <StacksScreen /> : <StackScreen key={first} name={first} />;
    case 'templates':
      return <TemplateScreens key={route.value.parts.join('/')} library={first} name={second} />;
    case 'builds':
      return <BuildScreens key={route.value.parts.join('/')} />;
    case 'teams':
      return first === undefined ? <TeamsScreen /> : <TeamScreen key={first} name={first} />;
    case 'deploy-stack':
      if (first === undefined) return <NewScreen />;
      return (
        <IfAllowed permission="stack.deploy" fallback={<NotFound />}>
          <StackForm key={first} name={first} />
        </IfAllowed>
      );
    case 'network':
      if (first === undefined || second === undefined || third === undefined) return <NetworkScreen />;
      return <RouteScreen key={third} stack={first} app={second} id={third} />;
    case 'volumes':
      if (first === undefined || second === undefined) return <VolumesScreen />;
      return <VolumeScreen key={`${first}/${second}`} stack={first} name={second} />;
    case 'images':
      if (first === undefined) return <ImagesScreen />;
      if (second === undefined) return <RepositoryScreen key={first} name={first} />;
      return <ImageScreen key={`${first} ${second}`} repository={first} reference={second} />;
    case 'quotas':
      return <QuotasScreen />;
    case 'operations':
      return first === undefined ? <OperationsScreen /> : <OperationScreen key={first} id={first} />;
    case 'events':
      return <EventsScreen />;
    case 'audit':
      return (
        <IfAllowed permission="audit.read" fallback={<NotFound />}>
          <AuditScreen />
        </IfAllowed>
      );
    case 'records':
      return (
        <IfAllowed permission="record.read" fallback={<NotFound />}>
          <RecordScreen key={first} recordKey={first ?? ''} />
        </IfAllowed>
      );
    case 'settings':
      return <SettingsScreen />;
    case 'users':
      return <UsersScreen />;
    case 'account':
      return <AccountScreen />;
    case 'access':
      return <AccessScreen />;
    default:
      return <NotFound />;
  }
}

const NotFound = () => (
  <Empty title={t('shell.noPage')}>
    <a href="#/">{t('nav.home')}</a>
  </Empty>
);
