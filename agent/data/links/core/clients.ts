import { noticeOf } from '../../../../protocol/compose/notices.ts';
import { placeholdersIn } from '../../../../protocol/data/link-variables.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { DatabaseLinkRecord } from '../../../../protocol/schemas/data/database-link.ts';
import type { StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { appsOf } from '../../../traffic/network/core/database-links.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';

/** Lists the apps that can use a link. Those without a network include the temporary servers of an import, which must not restart. */
export const clientsOf = (view: CatalogView, link: DatabaseLinkRecord): App[] =>
  appsOf(view, link)
    .filter(({ stack, name, state }) => state === 'active' && !readDatabase(view, stack, name))
    .filter((app) => deployedSpecsOf(view, app).every(({ networkMode }) => networkMode !== 'none'));

export const deployedSpecsOf = (view: CatalogView, app: App) =>
  app.deployments.flatMap(({ version }) => readVersion(view, app, version)?.spec ?? []);

/** Warns of the apps whose specs still have the placeholder of a removed link. */
export function reportPlaceholders(view: CatalogView, link: DatabaseLinkRecord): StackNotice[] {
  const names = clientsOf(view, link).flatMap((app) => {
    const values = deployedSpecsOf(view, app).flatMap((spec) =>
      fromAllContainers(spec, ({ env = {} }) => Object.values(env)),
    );
    return values.flatMap(placeholdersIn).includes(link.env) ? app.name : [];
  });
  return noticeOf('warning', names, (apps) => msg('links.now-empty', { apps, env: link.env }));
}
