import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import type { Deploy } from './core/change-set.ts';
import { inventoryOf } from './core/inventory.ts';
import type { StacksDeps } from './deps.ts';
import { latestStackApps } from './stored-changes.ts';

/**
 * Refuses a new image for an app with a release command, and for those that share its image, such as its workers. An image that
 * one of them has run before is not new.
 *
 * @throws ShoalError conflict
 */
export function checkReleaseCommandNotSkipped(deps: StacksDeps, command: Deploy): void {
  const { records } = deps;
  const { stack, app: name, version } = command;
  if (command.skipReleaseCommand || !inventoryOf(records, stack).releaseCommands?.length) return;
  const imageOf = (appName: string, number: number) => {
    const app = readApp(records, stack, appName);
    const found = app && readVersion(records, app, number);
    return found?.resolvedImage ?? found?.spec.image;
  };
  const image =
    version === undefined ? (command.resolvedImage ?? command.image ?? command.spec?.image) : imageOf(name, version);
  const hasRunIt = (app: string) =>
    readApp(records, stack, app)
      ?.deployments.flatMap((each) => [each.version, ...(each.reached ?? [])])
      .some((number) => imageOf(app, number) === image);
  if (image === undefined || hasRunIt(name)) return;
  const apps = latestStackApps(deps, stack);
  const own = apps.find((app) => app.name === name);
  const owner = apps.find((app) => app.releaseCommand && app.spec.image === own?.spec.image && !hasRunIt(app.name));
  if (owner) throw new ShoalError('conflict', msg('release-commands.would-skip', { stack, name, app: owner.name }));
}
