import type { Kind } from '../kind.ts';
import { appAddressKinds } from './app-addresses.ts';
import { routeKind } from './app-routes.ts';
import { appKind } from './apps.ts';
import { backupKinds } from './backups.ts';
import { hostKinds, sharedKinds } from './infrastructure.ts';
import { declaredKinds } from './resources.ts';
import { sourceKind } from './source.ts';
import { stackKind, stackParts } from './stacks.ts';
import { grantKind, teamKinds } from './teams.ts';
import { volumeKinds } from './volumes.ts';

/** Every kind of entry, in the order in which it is applied. Pruning goes the other way. */
export const entryKinds: readonly Kind[] = [
  ...teamKinds,
  ...hostKinds,
  grantKind,
  ...declaredKinds.beforeStacks,
  ...sharedKinds,
  stackKind,
  ...volumeKinds.beforeApps,
  ...stackParts.beforeApps,
  sourceKind,
  appKind,
  routeKind,
  ...appAddressKinds,
  ...volumeKinds.afterApps,
  ...stackParts.afterApps,
  ...backupKinds,
  ...declaredKinds.atTheEnd,
];

/** Returns the kind whose entries are at a path such as `stacks/*`. */
export const kindAt = (path: string): Kind | undefined => entryKinds.find((kind) => kind.path === path);

/** Lists the keys that can follow a path. `*` stands for any name. */
export function keysAfter(path: string): string[] {
  const prefix = path === '' ? '' : `${path}/`;
  const keys = entryKinds.flatMap((kind) =>
    kind.path.startsWith(prefix) ? kind.path.slice(prefix.length).split('/', 1) : [],
  );
  return [...new Set(keys)];
}
