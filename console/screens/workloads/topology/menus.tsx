import type { ComponentChildren } from 'preact';
import type { AccessAction } from '../../../../protocol/foundation/actions.ts';
import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { goTo } from '../../../store/router.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { lazy } from '../../../ui/lazy.tsx';
import type { MenuItem } from '../../../ui/menu.tsx';
import { ScaleDialog } from '../apps/scale-dialog.tsx';
import { AddContainerDialog } from './add-container-dialog.tsx';
import { KillDialog } from './kill-dialog.tsx';

const CommitDialog = lazy(async () => (await import('../containers/commit-dialog.tsx')).CommitDialog);
const UploadDialog = lazy(async () => (await import('../containers/upload-dialog.tsx')).UploadDialog);

interface GuardedItem extends MenuItem {
  readonly permission: AccessAction;
}

/** Keeps the items that the signed-in user has permission for. */
const allowed = (items: readonly GuardedItem[]): readonly MenuItem[] =>
  items.filter(({ permission }) => can(permission));

/** Returns the menu for an app's deployment in one cluster. */
export function clusterMenu(
  app: App,
  cluster: string,
  deployment: Deployment | undefined,
  onStarted: (operationId: string) => void,
): readonly MenuItem[] {
  const name = { stack: app.stack, app: app.name };
  const ask = (dialog: (deployment: Deployment) => ComponentChildren): void => {
    if (deployment !== undefined) openDialog(() => dialog(deployment));
  };
  return allowed([
    {
      label: t('topology.addContainer'),
      permission: 'app.scale',
      isDisabled: deployment === undefined || app.mode === 'global',
      onChoose: () => ask((running) => <AddContainerDialog name={name} deployment={running} onStarted={onStarted} />),
    },
    {
      label: t('topology.removeContainer'),
      permission: 'app.scale',
      isDisabled: (deployment?.replicas ?? 0) < 1 || app.mode === 'global',
      onChoose: () =>
        ask((running) => (
          <ScaleDialog name={name} deployment={running} replicas={running.replicas - 1} onStarted={onStarted} />
        )),
    },
    {
      label: t('app.deployVersion'),
      permission: 'app.deploy',
      onChoose: () => goTo(linkTo(['deploy'], { stack: app.stack, app: app.name, cluster })),
    },
    { label: t('app.open'), permission: 'read', onChoose: () => goTo(linkTo(['apps', app.stack, app.name])) },
  ]);
}

/** Returns the menu for a container. */
export function containerMenu(container: Container): readonly MenuItem[] {
  const { id, name, stack, app, hostId, wanted } = container;
  const isReachable = isAlive(container.hostStatus);
  const act = (action: 'start' | 'stop' | 'restart'): GuardedItem => ({
    label: t(`container.${action}`),
    permission: 'container.power',
    isDisabled: !isReachable,
    onChoose: () =>
      openDialog(() => (
        <ActionDialog
          title={t(`container.${action}Title`, { name })}
          action={t(`container.${action}`)}
          onSubmit={() => call('actOnContainer', { params: { container: id, verb: action } })}
        >
          <p>{t(`container.${action}Description`)}</p>
        </ActionDialog>
      )),
  });
  const kill: GuardedItem = {
    label: t('container.kill'),
    permission: 'container.power',
    isDisabled: !isReachable,
    onChoose: () => openDialog(() => <KillDialog container={container} />),
  };
  const open = (section: 'logs' | 'shell' | 'metrics' | 'events'): GuardedItem => ({
    label: t(`container.${section}`),
    permission: section === 'shell' ? 'shell.open' : 'read',
    onChoose: () => goTo(linkTo(['containers', id, section])),
  });
  return allowed([
    open('logs'),
    { ...open('shell'), isDisabled: !isReachable || container.phase !== 'running' },
    open('metrics'),
    open('events'),
    ...(wanted === 'stopped' ? [act('start')] : [act('restart'), act('stop'), kill]),
    {
      label: t('container.upload'),
      permission: 'shell.open',
      isDisabled: !isReachable || container.phase !== 'running',
      onChoose: () => openDialog(() => <UploadDialog container={container} />),
    },
    {
      label: t('container.commit'),
      permission: 'shell.open',
      isDisabled: !isReachable,
      onChoose: () => openDialog(() => <CommitDialog container={container} />),
    },
    {
      label: t('container.remove'),
      permission: 'container.power',
      isDanger: true,
      isDisabled: !isReachable,
      onChoose: () =>
        openDialog(() => (
          <ActionDialog
            title={t('container.removeTitle', { name })}
            action={t('container.remove')}
            isDanger
            onSubmit={() => call('actOnContainer', { params: { container: id, verb: 'remove' } })}
          >
            <p>{t('container.removeDescription')}</p>
          </ActionDialog>
        )),
    },
    { label: t('app.open'), permission: 'read', onChoose: () => goTo(linkTo(['apps', stack, app])) },
    { label: t('host.open'), permission: 'read', onChoose: () => goTo(linkTo(['hosts', hostId])) },
  ]);
}
