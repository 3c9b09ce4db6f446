import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import { readApp } from '../apps/core/apps.ts';
import { readVersion } from '../apps/core/versions.ts';
import type { Deploy } from './core/change-set.ts';
import { inventoryOf } from './core/inventory.ts';
import type { StacksDeps } from './deps.ts';
import { deployedServices } from './stored-changes.ts';

/**
 * Refuses to give a service a new image without its release command. An image that the service has run before is a rollback.
 *
 * @throws ShoalError conflict
 */
export function checkReleaseNotSkipped(deps: StacksDeps, command: Deploy): void {
  const { records } = deps;
  const { group, app: name } = command;
  const app = readApp(records, group, name);
  if (app === undefined || command.skipRelease || !inventoryOf(records, group).releases?.includes(name)) return;
  const imageOf = (number: number) => {
    const version = readVersion(records, app, number);
    return version?.resolvedImage ?? version?.spec.image;
  };
  const image =
    command.version === undefined
      ? (command.resolvedImage ?? command.image ?? command.spec?.image)
      : imageOf(command.version);
  const known = app.deployments.flatMap(({ version, reached = [] }) => [version, ...reached]).map(imageOf);
  if (image === undefined || known.includes(image)) return;
  if (deployedServices(deps, group).some((service) => service.name === name && service.release))
    throw new ShoalError('conflict', msg('release-commands.would-skip', { group, name }));
}
