import { ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import { specCommands, specOfCommand } from '../apps/core/command-spec.ts';
import { appRecords, runRecords, versionRecords } from '../apps/records.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { EventsServices } from '../events/index.ts';
import type { HostsServices } from '../hosts/index.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { ReconcileLoop } from '../lib/reconcile-loop.ts';
import type { Transport } from '../mesh/transport.ts';
import type { ContainerSecrets } from '../runtime/container-secrets.ts';
import type { SecretsApi } from './api.ts';
import { secretCommands } from './commands.ts';
import { settleDeleted } from './core/deleted-secrets.ts';
import { listSecrets } from './core/secrets.ts';
import { checkHasNoSecrets, checkSecretsExist } from './core/usage.ts';
import { LocalSecrets } from './local-secrets.ts';
import { secretRecords, secretVersionRecords, stewardKeyOf } from './records.ts';
import { secretRoutes } from './routes.ts';
import type { SecretFiles } from './secret-files.ts';
import { SecretValues } from './secret-values.ts';
import { checkFitsVariables } from './variables.ts';

export const secretsModule = {
  records: [secretRecords, secretVersionRecords],
  commands: secretCommands,
  routes: [secretRoutes],
};

/** What the secrets module needs from the machine. */
export interface SecretsAdapters {
  readonly secretFiles: SecretFiles;
}

export type SecretsModuleDeps = SecretsAdapters &
  CatalogServices &
  EventsServices &
  HostsServices & { readonly hostId: HostId; readonly transport: Transport; readonly clock: Clock; readonly log: Log };

const PURGE_EVERY_MS = 3_600_000;

/** Creates the services that store secrets and give them to this host's containers. */
export function createSecretsModule(deps: SecretsModuleDeps) {
  const { catalog, runner, hostChanges } = deps;
  const catalogView = catalogViewOf(catalog);
  const values = new SecretValues(deps);
  const loop = new ReconcileLoop({
    ...deps,
    what: 'restoring and purging deleted secrets',
    soonMs: 500,
    everyMs: PURGE_EVERY_MS,
    retryMs: 1_000,
    round: () => settleDeletedSecrets(deps),
  });
  catalog.onChange((keys) => {
    if (keys.some((key) => [secretRecords, appRecords, versionRecords, runRecords].some((kind) => kind.owns(key))))
      loop.wake();
  });
  hostChanges.liveness.on(() => loop.wake());

  for (const kind of specCommands)
    runner.check(kind, (command) => checkSecretsExist(catalogView, command.group, specOfCommand(command, catalogView)));
  runner.check('secret.set', (command) => checkFitsVariables(catalogView, command, (value) => values.decrypt(value)));
  runner.check('group.delete', ({ group }) => checkHasNoSecrets(catalogView, group));

  const containerSecrets: ContainerSecrets = new LocalSecrets(values, deps.secretFiles);
  const api: SecretsApi = {
    secrets: {
      list: (group) => listSecrets(catalogView, group),
      encrypt: (group, name, value) => values.encrypt(group, name, value),
    },
  };
  return {
    services: { containerSecrets, secretValues: values },
    api,
    start: () => loop.start(),
    stop: () => loop.stop(),
  };
}

export type SecretsServices = ReturnType<typeof createSecretsModule>['services'];

/** Restores or purges the deleted secrets that this member is the steward of. */
async function settleDeletedSecrets(deps: SecretsModuleDeps): Promise<void> {
  const { catalog, steward, view, events, clock, hostId } = deps;
  for (const { group, name, deletedAt } of catalog.list(secretRecords.prefix()).map(({ value }) => value)) {
    if (deletedAt === undefined || view.stewardOf(stewardKeyOf(group)) !== hostId) continue;
    if (!deps.isReady()) throw new ShoalError('not-ready', msg('secrets.not-ready'));
    await steward.change(stewardKeyOf(group), () => {
      const { writes, apps } = settleDeleted(catalogViewOf(catalog), group, name, clock.nowMs());
      const message = msg('secrets.event-restored', { secret: `${group}/${name}`, apps });
      if (apps.length > 0) events.record({ kind: 'secret.restored', message, group });
      return writes;
    });
  }
}
