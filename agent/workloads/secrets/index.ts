import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { commandCheck } from '../../foundation/catalog/extension-points.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { nowSinceMs } from '../../foundation/lib/elapsed.ts';
import type { Implementations, WithExtensions } from '../../foundation/lib/extensions.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { specCommands, specOfCommand } from '../apps/core/command-spec.ts';
import { isListed } from '../apps/core/stopped-stacks.ts';
import { stackEmptyCheck } from '../apps/extension-points.ts';
import { appRecords, runRecords, versionRecords } from '../apps/records.ts';
import { containerSecrets } from '../runtime/extension-points.ts';
import type { SecretsApi } from './api.ts';
import { secretCommands } from './commands.ts';
import { settleDeleted } from './core/deleted-secrets.ts';
import { listSecrets } from './core/secrets.ts';
import { checkHasNoSecrets, checkSecretsExist } from './core/usage.ts';
import { linkedVariables } from './extension-points.ts';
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
  adds: {
    secretsExist: commandCheck(...specCommands),
    valueFitsVariables: commandCheck('secret.set'),
    stackHasNoSecrets: stackEmptyCheck,
    containerSecrets,
  },
};

/** What the secrets module needs from the machine. */
export interface SecretsAdapters {
  readonly secretFiles: SecretFiles;
}

export type SecretsModuleDeps = SecretsAdapters &
  CatalogServices &
  EventsServices &
  WithExtensions &
  HostsServices & { readonly hostId: HostId; readonly clock: Clock; readonly log: Log };

/** Creates the services that store secrets and give them to this host's containers. */
export function createSecretsModule(deps: SecretsModuleDeps) {
  const { catalog } = deps;
  const catalogView = catalogViewOf(catalog);
  const values = new SecretValues(deps);
  defineDeletedSecrets(deps);

  const local = new LocalSecrets(values, deps.secretFiles);
  const api: SecretsApi = {
    secrets: {
      list: (stack) => listSecrets(catalogView, stack).filter((secret) => isListed(catalogView, stack, secret)),
      encrypt: (stack, name, value) => values.encrypt(stack, name, value),
      review: (command, actor) => deps.runner.review(command, actor),
      hasValue: (stack, name, value) => values.hasValue(stack, name, value),
    },
  };
  const adds: Implementations<typeof secretsModule.adds> = {
    secretsExist: (command) => checkSecretsExist(catalogView, command.stack, specOfCommand(command, catalogView)),
    valueFitsVariables: (command) => checkFitsVariables(catalogView, command, (value) => values.decrypt(value)),
    stackHasNoSecrets: (stack) => checkHasNoSecrets(catalogView, stack),
    containerSecrets: {
      writeFiles: (owner, signal) => local.writeFiles(owner, signal),
      variables: (owner, signal) =>
        deps.extensions.one(linkedVariables)(owner, () => local.variables(owner, signal), signal),
      retain: (isWanted) => local.retain(isWanted),
    },
  };
  return { services: { secretValues: values }, api, adds };
}

export type SecretsServices = ReturnType<typeof createSecretsModule>['services'];

/** Restores or purges each deleted secret. A purge is not urgent, so it waits for the next resync. */
function defineDeletedSecrets({ controllers, catalog, steward, events, clock }: SecretsModuleDeps): void {
  const deleted = new RecordIndex(catalog, secretRecords.prefix(), ({ stack, deletedAt }) =>
    deletedAt === undefined ? [] : [stack],
  );
  const deletedIn = (stack = '') => deleted.get(stack).map(({ value }) => `${stack}/${value.name}`);
  const kinds = [secretRecords, appRecords, versionRecords, runRecords];
  controllers.define({
    name: 'deleted-secrets',
    watches: [watchRecords(catalog, kinds, (key) => deletedIn(key.split('/')[1]))],
    keys: () => deleted.terms().flatMap(deletedIn),
    stewardKey: (secret) => stewardKeyOf(secret.split('/')[0] ?? ''),
    requires: ['synced'],
    debounceMs: 500,
    reconcile(secret) {
      const [stack = '', name = ''] = secret.split('/');
      return steward.change(stewardKeyOf(stack), () => {
        const nowMs = nowSinceMs(clock, catalog.get(secretRecords.key(stack, name))?.value.deletedAt ?? '');
        const { writes, apps } = settleDeleted(catalogViewOf(catalog), stack, name, nowMs);
        const message = msg('secrets.event-restored', { secret, apps });
        return apps.length > 0 ? [...writes, events.writeOf({ kind: 'secret.restored', message, stack })] : writes;
      });
    },
  });
}
