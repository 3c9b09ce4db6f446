/** What a stack uses outside itself. */

import { namespaceOf, parseResolvedImage } from '../../../../protocol/images/image-reference.ts';
import { imagesOf } from '../../../../protocol/workloads/extra-containers.ts';
import { may } from '../../../foundation/access/core/access.ts';
import { TEAMLESS_PUSH } from '../../../foundation/access/core/push-actors.ts';
import type { KeyPrefix } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { buildActor } from '../../../stacks/builds/core/rights.ts';
import { buildRecords, definitionRecords } from '../../../stacks/builds/records.ts';
import { gitStackRecords } from '../../../stacks/deploys/git-records.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';

export const valuesOf = <T>(view: CatalogView, prefix: KeyPrefix<T>): T[] =>
  view.list(prefix).map(({ value }) => value);

/** Lists the deployed versions of a stack's apps, each with its cluster. */
export const deployedIn = (view: CatalogView, stack: string) =>
  valuesOf(view, appRecords.prefix(stack)).flatMap((app) =>
    app.deployments.flatMap(({ cluster, version: number }) => {
      const version = readVersion(view, app, number);
      return version === undefined ? [] : { ...version, cluster };
    }),
  );

/** Lists the namespaces that a stack's builds push to. */
export function pushTargetsOf(view: CatalogView, stack: string): string[] {
  const builds = valuesOf(view, buildRecords.prefix(stack)).filter(({ definition }) => definition === undefined);
  const definitions = valuesOf(view, definitionRecords.prefix(stack)).map(({ spec }) => spec);
  return [...new Set([...builds, ...definitions].map(({ repository }) => namespaceOf(repository)))];
}

/** Lists the images that a stack runs, and the base images of its latest builds. One that only Docker engines have has no repository. */
export function imagesUsedBy(view: CatalogView, stack: string) {
  const built = valuesOf(view, buildRecords.prefix(stack)).filter(({ result }) => result !== undefined);
  const bases = new Map(built.map(({ repository, result }) => [repository, result?.baseImages ?? []]));
  return [...deployedIn(view, stack).flatMap(imagesOf), ...[...bases.values()].flat()].map(
    ({ image, resolvedImage = '' }) => ({ image, repository: parseResolvedImage(resolvedImage)?.repository }),
  );
}

/** Returns the actor with whose rights a stack's next image is built or chosen. */
export const actorOfStack = (view: CatalogView, stack: string) =>
  buildActor(view, { stack }, view.get(gitStackRecords.key(stack)) && TEAMLESS_PUSH);

export const mayPush = (view: CatalogView, stack: string, namespace: string): boolean =>
  may(actorOfStack(view, stack), 'image.push', { type: 'namespace', namespace }, view).ok;
