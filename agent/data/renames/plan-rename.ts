import { notice, noticeOf } from '../../../protocol/compose/notices.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { RenamePlan } from '../../../protocol/schemas/data/stack-rename.ts';
import { appNamesOf } from '../../../protocol/workloads/app-names.ts';
import { fromAllContainers } from '../../../protocol/workloads/extra-containers.ts';
import { isJob } from '../../../protocol/workloads/run-state.ts';
import { may } from '../../foundation/access/core/access.ts';
import { projectOfStack } from '../../foundation/catalog/core/stack-id.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { StacksDeps } from '../../stacks/deploys/deps.ts';
import { readableSource, savedSettings } from '../../stacks/deploys/source/stored-source.ts';
import { nameOf, readRouteTable, renameSubdomains } from '../../traffic/ingress/core/route-table.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';
import { decideLocally } from '../../workloads/apps/local-decisions.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { liveSecrets } from '../../workloads/secrets/core/usage.ts';
import { secretVersionRecords } from '../../workloads/secrets/records.ts';
import { deployedSpecsOf } from '../links/core/clients.ts';
import { fullNameOf } from './core/renames.ts';
import { checkHosts, linkedDeploymentsOf } from './rename-stack.ts';

/** Computes what a rename would change. @throws ShoalError the refusal that the rename would get */
export async function planRename(deps: StacksDeps, stack: string, name: string, context: PlanContext) {
  const { records } = deps;
  checkHosts(deps, stack);
  decideLocally(deps, { kind: 'stack.rename', stack, name }, context.actor);
  const table = readRouteTable(records);
  const hosts = renameSubdomains(table, stack, name).flatMap((routes) => {
    const [from, to] = routes.map((route) => nameOf(route, table.settings.domain));
    return from && to && from !== to ? { from, to } : [];
  });
  const apps = records.list(appRecords.prefix(stack)).map(({ value }) => value);
  const running = apps.flatMap((app) => (isJob(app) ? [] : app.name));
  const internal = running.map((app) => ({
    from: appNamesOf({ stack, app }).internal,
    to: appNamesOf({ stack: name, app }).internal,
  }));
  const oldNames = [
    ...hosts.map(({ from }) => from),
    ...apps.map((app) => appNamesOf({ stack, app: app.name })).flatMap((names) => [names.internal, names.qualified]),
    // The stored routes follow the rename, but a Compose file has the text.
    ...table.all
      .flatMap(({ options }) => options?.policies ?? [])
      .flatMap(({ forwardAuth: auth }) => (auth?.stack === stack ? `${stack}/${auth.app}:${auth.port}` : [])),
  ];
  const linked = [...new Set(linkedDeploymentsOf(deps, stack).map(({ app }) => fullNameOf(app)))];
  const stacks = records.list(stackRecords.prefix()).map(({ value }) => value);
  const previews = stacks.flatMap((each) => (each.preview?.parent === stack ? each.name : []));
  const notices: RenamePlan['notices'] = [
    ...noticeOf('warning', running, (names) => msg('renames.restart', { apps: names })),
    ...noticeOf('warning', linked, (names) => msg('renames.restart-linked', { apps: names })),
    notice('note', msg('renames.kept', { project: projectOfStack(records, stack) })),
    ...noticeOf('note', previews, (names) => msg('renames.previews', { names })),
  ];
  // `web.shop` changes, but `web.shop.example.com` is a custom domain.
  const anyName = `(?<![\\w-])(${oldNames.map(RegExp.escape).join('|')})(?![\\w-]|\\.\\w)`;
  for (const { name: other } of oldNames.length > 0 ? stacks : []) {
    if (!may(context.actor, 'config.read', { type: 'stack', stack: other }, records).ok) continue;
    // Swarm's placeholders for the name of a service start with the name of its own stack.
    const pattern = new RegExp(other === stack ? `${anyName}|\\{\\{ *\\.Service\\.Name` : anyName, 'i');
    const places = textsOf(deps, other).flatMap(([place, text]) => (pattern.test(text) ? [place] : []));
    const distinct = [...new Map(places.map((place) => [JSON.stringify(place), place])).values()];
    if (places.length > 0) notices.push(notice('warning', msg('renames.mentions', { stack: other, places: distinct })));
    // Each source is decrypted and unpacked, which must not block the agent.
    await pause(deps.clock, 1, context.signal);
    context.signal.throwIfAborted();
  }
  return { addresses: [...hosts, ...internal], notices };
}

/** Lists what users have written in a stack, each with its place. */
function textsOf(deps: StacksDeps, stack: string): (readonly [place: Message, text: string])[] {
  const { records, secretValues, platform } = deps;
  const variable = (name: string, value = '') => [msg('renames.variable', { name }), value] as const;
  const file = (name: string, content: Uint8Array = Buffer.of()) =>
    [msg('renames.file', { name }), Buffer.from(content).toString()] as const;
  const { variables, files } = readableSource(deps, stack);
  const ofApps = records
    .list(appRecords.prefix(stack))
    .flatMap(({ value: app }) =>
      deployedSpecsOf(records, app).flatMap((spec) => [
        ...fromAllContainers(spec, ({ env = {} }) => Object.entries(env)).map(([name, value]) => variable(name, value)),
        ...fromAllContainers(spec, (container) => container.files).map(({ path, sha256 }) =>
          file(path, platform.file(stack, app.name, sha256)),
        ),
        [
          msg('renames.app', { name: app.name }),
          JSON.stringify(spec, (key, value) => (key === 'env' ? undefined : value)),
        ] as const,
      ]),
    );
  return [
    ...variables.map(({ name, value }) => variable(name, value)),
    ...Object.entries(savedSettings(deps, stack).settings.set ?? {}).map(([name, value]) => variable(name, value)),
    ...files.map(({ path, contentBase64 = '' }) => file(path, Buffer.from(contentBase64, 'base64'))),
    ...ofApps,
    ...liveSecrets(records, stack).map(({ name }) => {
      const current = records.list(secretVersionRecords.prefix(stack, name)).at(-1)?.value;
      return [msg('renames.secret', { name }), current ? secretValues.decrypt(current).toString() : ''] as const;
    }),
  ];
}
