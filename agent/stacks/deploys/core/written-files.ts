import { msg } from '../../../../protocol/messages/message.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { changedFilesOf, writableFilesOf } from '../../../workloads/runtime/core/changed-files.ts';
import type { PinnedDocument } from './change-set.ts';
import type { Draft } from './draft.ts';
import type { DraftedApp } from './plan-apps.ts';

/** Lists the writable files of a stack that hold an app's changes, once for each app. */
export function writtenFilesOf(view: CatalogView, stack: string, containers: readonly Container[]) {
  const all = containers.flatMap((container) => {
    const app = container.changedFiles && container.stack === stack ? readApp(view, stack, container.app) : undefined;
    const spec = app?.uid === container.appUid ? readVersion(view, app, container.version)?.spec : undefined;
    return spec ? changedFilesOf(spec, container).map((each) => ({ ...each, app: container.app })) : [];
  });
  return [...new Map(all.map((each) => [`${each.app} ${each.id} ${each.file.sha256}`, each])).values()];
}
export type WrittenFiles = ReturnType<typeof writtenFilesOf>;

/** Reports the changes that a deploy discards. A file that is only missing from the user's checkout is an error. */
export function reportDiscardedWrites(
  draft: Draft,
  { document, isRollback }: { readonly document: PinnedDocument; readonly isRollback?: boolean },
  apps: readonly DraftedApp[],
  written: WrittenFiles,
): void {
  for (const { app: name, id, file, extra } of written) {
    const drafted = apps.find(({ app }) => app.name === name);
    if (drafted === undefined) continue;
    const { spec } = drafted.version;
    if (writableFilesOf(spec).some((next) => next.id === id && next.file.sha256 === file.sha256)) continue;
    const directory = document.apps
      .find((app) => app.name === name)
      ?.localMounts?.find(({ sidecar, target, isFile }) => sidecar === extra && target === file.path && !isFile);
    const params = { name, target: file.path };
    if (directory && !isRollback)
      draft.report('error', msg('stacks.written-file-missing', { ...params, path: directory.path }), directory.at);
    else draft.report('warning', msg('stacks.written-file-discarded', params), drafted.definition.at);
  }
}
