import { rawEntriesOf } from '../../../../protocol/compose/loader/read-env-files.ts';
import type { StoredFile } from '../../../../protocol/compose/source/stack-source.ts';
import type { StackApp } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { ExtraSpec, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { NamedValue } from '../../../../protocol/stacks/looks-secret.ts';
import { mainSitesOf } from '../../../../protocol/templates/main-sites.ts';
import { mapExtras } from '../../../../protocol/workloads/extra-containers.ts';
import type { StoredSource } from '../../../stacks/deploys/core/change-set.ts';
import { siteLabelOf } from '../../../stacks/deploys/core/preview-names.ts';

/** Returns the value that the fork gets. */
export type Filter = (named: NamedValue) => string;

export const decode = (base64 = ''): string => Buffer.from(base64, 'base64').toString();

/** Filters a value in base64. One that stays is returned as it is, because it may not be text. */
export function filterBase64(name: string, base64: string, filter: Filter): string {
  const value = filter({ name, value: decode(base64), isSecret: true });
  return value === decode(base64) ? base64 : Buffer.from(value).toString('base64');
}

function filterEnvFile(text: string, { variables, files }: StoredSource, filter: Filter): string {
  const isOnly = files.filter(({ holds }) => holds === 'values').length === 1;
  // A comment can hold an old password.
  const entries = rawEntriesOf(text).filter((entry) => !entry.text.trim().startsWith('#'));
  return entries
    .map(({ name, value: written, text: statement }) => {
      if (name === '' || written === '') return filter({ name: '', value: statement });
      const { fileValue, isSecret } = variables.find((each) => each.name === name) ?? {};
      // Only the loader knows what an escape stands for.
      const value = isOnly && written.includes('\\') ? (fileValue ?? written) : written;
      const filtered = filter({ name, value, isSecret });
      if (filtered === value) return statement;
      const at = statement.indexOf(written, statement.indexOf(name) + name.length);
      return statement.slice(0, at) + filtered + statement.slice(at + written.length);
    })
    .join('\n');
}

/**
 * Passes all variables, env files and secret files of a source through a filter.
 *
 * @param secretNameOf returns the name of the secret that has this content
 */
export function filterSource(
  source: StoredSource,
  filter: Filter,
  secretNameOf: (contentBase64: string) => string | undefined,
): StoredSource {
  const variables = source.variables.map((variable) => {
    const { name, value, fileValue, isSecret } = variable;
    // A template computes these again, from the fork's own keys and names.
    if (value !== undefined && source.template?.derived[name] === value) return variable;
    return {
      ...variable,
      ...(value !== undefined && { value: filter({ name, value, isSecret }) }),
      ...(fileValue !== undefined && { fileValue: filter({ name, value: fileValue, isSecret }) }),
    };
  });
  const files = source.files.map((file): StoredFile => {
    const { holds, path, contentBase64: content } = file;
    if (holds === undefined || content === undefined) return file;
    if (holds === 'secret')
      return { ...file, contentBase64: filterBase64(secretNameOf(content) ?? path, content, filter) };
    return { ...file, contentBase64: Buffer.from(filterEnvFile(decode(content), source, filter)).toString('base64') };
  });
  // A build argument may have been withheld, and the image must still count as that of its app.
  return { ...source, variables, files, images: source.images.map(({ settingsHash: _, ...image }) => image) };
}

/** Gives the sites of a template the fork's own names, so that its URL variables do not lead to the source. */
export function withOwnSites(source: StoredSource, stack: string, domain: string | undefined): StoredSource {
  const { template } = source;
  if (template === undefined) return source;
  const byService = Map.groupBy(domain === undefined ? [] : mainSitesOf(template.sites), ({ service }) => service);
  const routes = [...byService].flatMap(([service, sites]) =>
    [...new Set(sites.map(({ port }) => port))].map(
      (port, index) => `${service}=${siteLabelOf(stack, service, index + 1)}.${domain}:${port}`,
    ),
  );
  return { ...source, routes, template: { ...template, routes: [] } };
}

/**
 * Passes the environment, commands and request headers of an app through a filter.
 *
 * @param declared the app in the filtered files. What it has as well has passed the filter already
 */
export function filterApp<S extends StackApp>(app: S, declared: StackApp | undefined, filter: Filter): S {
  const done = declared
    ? [declared.spec, ...(declared.spec.initContainers ?? []), ...(declared.spec.sidecars ?? [])]
    : [];
  const filterAll = (values: Readonly<Record<string, string>>) =>
    Object.fromEntries(
      Object.entries(values).map(([name, value]) => [
        name,
        done.some(({ env }) => env?.[name] === value) ? value : filter({ name, value }),
      ]),
    );
  const filterContainer = <T extends VersionSpec | ExtraSpec>(container: T): T => {
    const { env, command } = container;
    const isDone = done.some((each) => each.command?.join() === command?.join());
    return {
      ...container,
      ...(env && { env: filterAll(env) }),
      ...(command && !isDone && { command: command.map((value) => filter({ name: '', value })) }),
    };
  };
  const stated = JSON.stringify(declared?.routes ?? []);
  const routes = app.routes?.map((route) => {
    const policies = route.options?.policies?.map(({ requestHeaders: headers, ...rules }) => {
      const isDone = Object.values(headers ?? {}).every((value) => stated.includes(JSON.stringify(value)));
      return { ...rules, ...(headers && { requestHeaders: isDone ? headers : filterAll(headers) }) };
    });
    return policies ? { ...route, options: { ...route.options, policies } } : route;
  });
  const spec = { ...filterContainer(app.spec), ...mapExtras(app.spec, filterContainer) };
  return { ...app, spec, ...(routes && { routes }) };
}
