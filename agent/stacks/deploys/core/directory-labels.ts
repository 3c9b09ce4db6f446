import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import type { PinnedApp, PinnedDocument } from './change-set.ts';
import { contains } from './nest-mounts.ts';

/** Changes with the directories that an app mounts, because most programs read their files only when they start. */
const DIRECTORIES_LABEL = 'stack.shoal.directories';

interface Directories {
  readonly stack: string;
  /** The user's files. The document of a rollback has its labels already, and lists no entries. */
  readonly document: PinnedDocument;
  /** What each volume holds after the deploy. */
  readonly volumes: PinnedDocument['volumes'];
  readonly outdated: ReadonlySet<string>;
}

/** Labels an app with a digest of the files that it sees. Each volume of which it sees only parts has its own label. */
export function withDirectoryLabels(
  view: CatalogView,
  { stack, document, volumes, outdated }: Directories,
  definition: PinnedApp,
): PinnedApp {
  const { spec } = definition;
  const app = readApp(view, stack, definition.name);
  const deployed = app?.deployments[0] && readVersion(view, app, app.deployments[0].version)?.spec;
  const labels: Record<string, string> = {};
  const whole: string[] = [];
  const all = fromAllContainers(spec, (container) => container.volumes);
  for (const [name, mounts] of Map.groupBy(all, (mount) => mount.name)) {
    const [given, result] = [document.volumes, volumes].map(
      (list) => list?.find((each) => each.name === name)?.source?.listing,
    );
    if (result === undefined) continue;
    const key = `${DIRECTORIES_LABEL}.${hashHex(name).slice(0, 8)}`;
    if (mounts.some(({ subpath }) => !subpath)) whole.push(result.digest);
    else if (given?.isComplete && !outdated.has(name)) {
      const lines = given.entries
        .filter(({ path }) => mounts.some(({ subpath }) => subpath && contains(subpath.path, path)))
        .map(({ path, kind, content, mode }) => JSON.stringify([path, kind, content, mode]));
      labels[key] = hashHex(lines.sort().join());
    } else labels[key] = (outdated.has(name) ? deployed : spec)?.labels?.[key] ?? hashHex(result.digest);
  }
  if (whole.length > 0) labels[DIRECTORIES_LABEL] = hashHex(whole.join());
  return Object.keys(labels).length === 0
    ? definition
    : { ...definition, spec: { ...spec, labels: { ...spec.labels, ...labels } } };
}
