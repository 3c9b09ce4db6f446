import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { StackPart } from '../../../../protocol/schemas/stacks/stack.ts';
import { type CatalogView, type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';
import { databaseRecords, volumeRecords } from '../../../storage/volumes/records.ts';
import { linkRecords } from '../../../traffic/network/records.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { deployStateOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { liveSecrets } from '../../../workloads/secrets/core/usage.ts';
import { gitStackRecords } from '../git-records.ts';
import { databaseOf } from './database-parts.ts';
import { inventoryOf, volumesOf } from './inventory.ts';
import { generatedKeyOf } from './push-states.ts';
import { releaseCommandJobsOf } from './release-command-jobs.ts';

const NAMES_LISTED_MAX = 20;

/** Lists the apps of a stack that its source did not create, without those that run databases. */
export function otherAppsOf(view: CatalogView, stack: string): string[] {
  const inventory = inventoryOf(view, stack);
  const own = [...inventory.apps, ...releaseCommandJobsOf(view, stack, inventory)];
  return view
    .list(appRecords.prefix(stack))
    .flatMap(({ value: { name, state } }) =>
      state !== 'active' || own.includes(name) || databaseOf(view, stack, 'app', name) ? [] : name,
    );
}

export const databasesOf = (view: CatalogView, stack: string): string[] =>
  view.list(databaseRecords.prefix(stack)).map(({ value }) => value.name);

/** Lists the apps and the databases of a stack that its source did not create. */
const otherWorkloadsOf = (view: CatalogView, stack: string): string[] => [
  ...otherAppsOf(view, stack),
  ...databasesOf(view, stack),
];

/** Lists what a stack has besides its current source. A database stands for its app, volumes and password. */
export function othersOf(view: CatalogView, stack: string): StackPart[] {
  const inventory = inventoryOf(view, stack);
  const parts = (kind: 'secret' | 'volume', all: readonly { readonly name: string }[], own: readonly unknown[]) =>
    all.flatMap(({ name }) => (own.includes(name) || databaseOf(view, stack, kind, name) ? [] : { kind, name }));
  const deployKey = generatedKeyOf(view.get(gitStackRecords.key(stack)))?.secret;
  return [
    ...otherAppsOf(view, stack).map((name) => ({ kind: 'app' as const, name })),
    ...databasesOf(view, stack).map((name) => ({ kind: 'database' as const, name })),
    ...parts('secret', liveSecrets(view, stack), [...inventory.secrets, deployKey]),
    ...parts(
      'volume',
      view.list(volumeRecords.prefix(stack)).map(({ value }) => value),
      deployStateOf(view, stack)?.isRemoved ? [] : volumesOf(view, stack, inventory).map(({ name }) => name),
    ),
  ];
}

/** Refuses a removal that does not say what happens to other apps and databases, or that would cut off another stack. */
export function refuseOthers(
  view: CatalogView,
  { stack, others, isExpiry }: CommandOf<'stack.delete'>,
): Refused | undefined {
  const { fork, preview } = readStack(view, stack) ?? {};
  if (others === 'remove') {
    const link = view
      .list(linkRecords.prefix())
      .find(({ value }) => value.database.stack === stack && value.stack !== stack)?.value;
    return (
      link &&
      refuse(
        'conflict',
        msg('stacks.database-in-use', { database: `${stack}/${link.database.name}`, client: link.stack }),
      )
    );
  }
  // Everything in a fork or a preview is removed with it.
  if (fork || preview)
    return others === 'keep' ? refuse('conflict', msg('stacks.removed-whole', { stack })) : undefined;
  if (others === 'keep' || isExpiry) return undefined;
  const names = otherWorkloadsOf(view, stack)
    .filter((name) => readApp(view, stack, name))
    .slice(0, NAMES_LISTED_MAX);
  return names.length === 0 ? undefined : refuse('conflict', msg('stacks.has-others', { stack, names }));
}
