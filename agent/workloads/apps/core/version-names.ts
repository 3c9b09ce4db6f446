import type { Message } from '../../../../protocol/messages/message.ts';
import type { DeployRef } from '../../../../protocol/schemas/foundation/deploy-ref.ts';
import { deployBehind, versionName } from '../../../../protocol/stacks/deploy-history.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readApp } from './apps.ts';
import { readStack } from './stacks.ts';
import { readVersion } from './versions.ts';

// Users of a stack know its deploys, and not the versions of its apps. So every message gets the name of a version from here.

interface Named {
  readonly stack: string;
  readonly name: string;
}

/** Checks whether the source of an app's stack deploys the app. */
export const isFromSource = (view: CatalogView, { stack, name }: Named): boolean =>
  readStack(view, stack)?.deploys?.inventory.apps.includes(name) === true;

/** Returns the deploy that a version stands for, if the source of the app's stack deploys the app. */
export const deployRefOf = (view: CatalogView, app: Named, number: number): DeployRef | undefined =>
  ifReadable(() => readDeployRef(view, app, number), undefined);

function readDeployRef(view: CatalogView, { stack, name }: Named, number: number): DeployRef | undefined {
  if (!isFromSource(view, { stack, name })) return undefined;
  const app = readApp(view, stack, name);
  const read = (each: number) => app && readVersion(view, app, each);
  // A restart copies a version, and changes nothing.
  const original = read(number)?.restartOf ?? number;
  const { createdAt = '' } = read(original) ?? read(number) ?? {};
  return deployBehind(readStack(view, stack)?.history ?? [], name, { number: original, createdAt });
}

/** Names a version in a message: `deploy 7`, or `v3` for an app that no source deploys. */
export const nameVersion = (view: CatalogView, app: Named, number: number): Message =>
  versionName(number, deployRefOf(view, app, number));
