import { fromAllContainers } from '../../../../protocol/extra-containers.ts';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { StackApp } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { ExtraSpec, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { ForkVolume, StoredData } from '../../../stacks/deploys/core/fork-changes.ts';
import { hostPathsOf } from '../../../stacks/deploys/core/fork-document.ts';
import { fullNameOf, stackDataOf } from '../../../stacks/deploys/snapshots/core/stack-data.ts';
import { baseName, replicaMounts } from '../../../storage/volumes/core/mounts.ts';

interface Copied {
  readonly source: string;
  readonly stack: string;
  /** The source's apps, as they run. */
  readonly apps: readonly StackApp[];
  /** The fork's databases and their volumes, by the full name of the source's volume. */
  readonly databases: ReadonlyMap<string, { readonly name: string; readonly volume: string }>;
  /** Absent if the data comes from the running stack. */
  readonly dataOf:
    | ((volume: { readonly stack: string; readonly volume: string }) => StoredData | undefined)
    | undefined;
}

/**
 * Lists the volumes whose data a fork gets, each with the replica that mounts it, and the data that cannot be copied.
 *
 * @param view the catalog that has the source
 */
export function volumesToCopy(view: CatalogView, { source, stack, apps, databases, dataOf }: Copied) {
  const { volumes: all, leftOut } = stackDataOf(view, source);
  const users = apps.map((app) => ({
    app,
    names: replicaMounts(view, { stack: source, name: app.name }, app.spec).map(({ name }) => name),
  }));
  const uncopied = [
    ...leftOut.flatMap(({ type, name }) => (type === 'host-path' ? [] : name)),
    ...apps.flatMap(({ spec }) => fromAllContainers<VersionSpec, ExtraSpec, string>(spec, hostPathsOf)),
  ];
  const volumes = all.flatMap(({ volume: { name, sharing, multiWriter, image }, copy }) => {
    const from = fullNameOf(copy);
    const database = databases.get(from);
    const user = users.find(({ names }) => copy.stack === source && names.includes(baseName(name)))?.app;
    const app = database?.name ?? user?.name;
    // The stack keeps the volumes of apps that it no longer has.
    if (app === undefined) return [];
    const data = dataOf?.(copy);
    if (dataOf && data === undefined) {
      uncopied.push(from);
      return [];
    }
    const settings = { sharing, ...(multiWriter && { multiWriter }), ...(image && { image }) };
    const volume: ForkVolume = {
      stack,
      volume: database?.volume ?? name,
      hostId: copy.hostId,
      from,
      settings,
      ...(data && { data }),
    };
    // A global app has one volume for each host, which stays there.
    return {
      volume,
      app: user?.mode === 'global' ? undefined : app,
      replica: /[@.](\d+)$/.exec(name.slice(baseName(name).length))?.[1] ?? '0',
    };
  });
  return { volumes, uncopied: [...new Set(uncopied)] };
}

/** Puts each volume on the host that the plan has chosen for its replica. */
export const placeVolumes = (
  volumes: ReturnType<typeof volumesToCopy>['volumes'],
  hosts: ReadonlyMap<string, Host>,
): ForkVolume[] =>
  volumes.map(({ volume, app, replica }) => {
    const host = app === undefined ? undefined : (hosts.get(`${app}@${replica}`) ?? hosts.get(app));
    return { ...volume, hostId: host?.id ?? volume.hostId };
  });
