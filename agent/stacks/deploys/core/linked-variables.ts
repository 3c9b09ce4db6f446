import { noticeOf } from '../../../../protocol/compose/notices.ts';
import type { LoadedSource } from '../../../../protocol/compose/source/load-source.ts';
import { linkPlaceholderOf, placeholdersIn } from '../../../../protocol/data/link-variables.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackApp, StackDocument, StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { fromAllContainers, mapExtras } from '../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { covers, databaseKeyOf, linksOf } from '../../../traffic/network/core/database-links.ts';
import { notice } from './draft.ts';

type Container = Pick<VersionSpec, 'env' | 'secrets'>;
type Spec = Container & { readonly sidecars?: readonly Container[]; readonly initContainers?: readonly Container[] };

/** Lists the values that a spec gives a variable itself. `NAME: ${NAME}` gives none, and was empty before the link. */
export const ownValuesOf = (spec: Spec, variable: string): string[] =>
  fromAllContainers<Spec, Container, string>(spec, ({ env = {}, secrets = [] }) => [
    ...(Object.hasOwn(env, variable) && env[variable] && !env[variable].includes(linkPlaceholderOf(variable))
      ? [env[variable]]
      : []),
    ...secrets.flatMap((secret) => (secret.env === variable ? secret.name : [])),
  ]);

/** Warns of the values of a stack's variables that links hide. */
export function checkLinkedSource(
  stack: string,
  linked: readonly string[],
  { source }: Pick<LoadedSource, 'source'>,
): StackNotice[] {
  const hidden = source.variables.flatMap(({ name, value }) => (value && linked.includes(name) ? name : []));
  return noticeOf('warning', hidden, (names) => msg('links.variable-hidden', { names, stack }));
}

const misplaced = (text: string, at?: StackApp['at']): StackNotice[] =>
  [...new Set(placeholdersIn(text))].map((env) => notice('error', msg('links.only-in-environment', { env }), at));

/** Refuses a linked variable in a build, which would put it in the image. */
export const checkLinkedBuilds = (builds: LoadedSource['builds']): StackNotice[] =>
  misplaced(JSON.stringify(builds, (key, value) => (key === 'valueBase64' ? decode(value) : value)));

const decode = (base64 = ''): string => Buffer.from(base64, 'base64').toString();

/** Returns the text of an app in which no host replaces a placeholder. */
function otherTextOf({ spec, ...app }: StackApp): string {
  const withoutEnv = <T extends Container>({ env: _, ...rest }: T) => rest;
  const files = fromAllContainers(spec, ({ files }) => files).map(({ contentBase64 }) => decode(contentBase64));
  return JSON.stringify([app, { ...withoutEnv(spec), ...mapExtras(spec, withoutEnv) }, files]);
}

/** Reports the apps whose own value a link replaces, and the uses of linked variables that would get no value. */
export function checkLinkedDocument(
  view: CatalogView,
  { stack, isRollback }: { readonly stack: string; readonly isRollback?: boolean },
  { apps, secrets = [] }: { readonly apps: readonly StackApp[] } & Pick<StackDocument, 'secrets'>,
): StackNotice[] {
  const all = linksOf(view, stack);
  const ofApps = apps.flatMap((app) => {
    const { name, spec, at } = app;
    const links = all.filter((link) => covers(link, name));
    const used = fromAllContainers(spec, ({ env = {} }) => Object.values(env)).flatMap(placeholdersIn);
    return [
      ...(all.length > 0 ? misplaced(otherTextOf(app), at) : []),
      ...links
        .filter(({ env }) => ownValuesOf(spec, env).length > 0)
        .map((link) =>
          notice('warning', msg('links.value-replaced', { name, env: link.env, database: databaseKeyOf(link) }), at),
        ),
      ...[...new Set(used)]
        .filter((env) => links.every((link) => link.env !== env))
        // A rollback may be urgent, and its files cannot be changed.
        .map((env) => notice(isRollback ? 'warning' : 'error', msg('links.not-linked', { name, env, stack }), at)),
    ];
  });
  return [...ofApps, ...secrets.flatMap(({ valueBase64, at }) => misplaced(decode(valueBase64), at))];
}
