import type { Detail } from '../../../../protocol/messages/message.ts';
import type { Container, Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { Operation, SequentialOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Alert } from '../../../../protocol/schemas/health/alert.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { appState, containerState, hostState, routeProblems, type StatusDisplay } from '../../../format/state.ts';
import { severityOf } from '../../../format/tone.ts';
import { linkTo } from '../../../store/link.ts';
import type { MessageKey } from '../../../text/messages.ts';

/** Something that needs attention. */
export interface Warning {
  readonly key: string;
  /** A name, or the key of a message to show instead. */
  readonly name: string | { readonly key: MessageKey };
  /** The screen where it is fixed. */
  readonly href: string;
  readonly shown: StatusDisplay;
  readonly detail: string;
}

interface MeshState {
  readonly hosts?: readonly Host[];
  readonly apps?: readonly App[];
  readonly stacks?: readonly Stack[];
  /** By `STACK/APP`. */
  readonly containersOf?: ReadonlyMap<string, readonly Container[]>;
  /** The routes that fail most requests. */
  readonly routes?: readonly Route[];
  readonly alerts?: readonly Alert[] | undefined;
  /** The newest operations, newest first. */
  readonly operations?: readonly Operation[] | undefined;
  readonly nowMs?: number;
}

type DetailText = (source: Partial<Detail> | undefined) => string;

/** The kinds of alerts that the state of a host, app or stack already shows. */
const SHOWN_AS_STATE = ['host.lost', 'host.unhealthy', 'app.down', 'app.degraded', 'deploy.waiting'];
/** A failed operation is listed for this long, or until there is a newer one for the same thing. */
const FAILURE_MS = 86_400_000;

/** Where an alert is fixed, by the first word of its kind, unless it is about an app or a host. */
const screens = new Map<string, readonly [label: MessageKey, href: string]>([
  ['backup', ['nav.backups', '#/settings?tab=backups']],
  ['certificate', ['network.tab.certificates', '#/network?tab=certificates']],
  ['dns', ['nav.domains', '#/settings?tab=domains']],
  ['floating', ['nav.domains', '#/settings?tab=domains']],
  ['maintenance', ['nav.operations', '#/operations']],
  ['pool', ['hosts.tab.pools', '#/hosts?tab=pools']],
  ['snapshot', ['nav.volumes', '#/volumes']],
  ['standby', ['nav.volumes', '#/volumes']],
  ['volume', ['nav.volumes', '#/volumes']],
]);

function targetOf({ kind, stack, app, hostId, hostName }: Alert): Pick<Warning, 'name' | 'href'> {
  const [topic = ''] = kind.split('.');
  const screen = screens.get(topic);
  if (stack && app) return { name: `${stack}/${app}`, href: linkTo(['apps', stack, app]) };
  if (stack && topic === 'drill') return { name: stack, href: linkTo(['stacks', stack, 'data']) };
  if (screen) return { name: { key: screen[0] }, href: screen[1] };
  if (hostId && !stack) return { name: hostName ?? hostId, href: linkTo(['hosts', hostId]) };
  return { name: kind, href: linkTo(['events']) };
}

function stackWarning({ name, git, status, operationId }: Stack, detailText: DetailText): Warning | undefined {
  const warning = (tone: 'bad' | 'warn', label: MessageKey, path: readonly string[], detail: string) => ({
    key: `stack ${name}`,
    name,
    href: linkTo(path),
    shown: { tone, label },
    detail,
  });
  const { push, problem } = git ?? {};
  const pushPath = ['stacks', name, 'pushes', push?.id ?? ''];
  if (push?.state === 'waiting') return warning('warn', 'overview.waiting', pushPath, detailText(push));
  if (push?.state === 'failed') return warning('bad', 'overview.deployFailed', pushPath, detailText(push));
  if (problem) return warning('bad', 'overview.repository', ['stacks', name, 'settings'], detailText(problem));
  if (status === 'failed' && operationId) return warning('bad', 'operation.failed', ['operations', operationId], '');
  return undefined;
}

/** Checks whether an operation on an app is a step of one of the operations on its stack. */
export const isStepOfStack = (operation: Operation, all: readonly Operation[]): boolean =>
  'app' in operation &&
  all.some(
    (other) =>
      isStackOperation(other) &&
      other.stack === operation.stack &&
      other.createdAt <= operation.createdAt &&
      operation.createdAt <= (other.finishedAt ?? operation.createdAt),
  );

const isStackOperation = (operation: Operation): operation is SequentialOperation & { readonly stack: string } =>
  operation.kind.startsWith('stack-');

/** Returns a warning for each recent failure that no later operation has replaced. */
function operationWarnings({ operations = [], nowMs = Date.now() }: MeshState, detailText: DetailText) {
  const subjectOf = (operation: Operation): string => {
    if (isStackOperation(operation)) return `stack ${operation.stack}`;
    if ('app' in operation) return `app ${operation.stack}/${operation.app}`;
    return 'stack' in operation ? `${operation.kind} ${operation.stack}` : operation.kind;
  };
  const bySubject = Map.groupBy(operations, subjectOf);
  return [...bySubject].flatMap(([key, [latest]]): Warning[] => {
    if (latest?.state !== 'failed' || nowMs - Date.parse(latest.createdAt) > FAILURE_MS) return [];
    const [, name] = key.split(' ');
    // The stack itself shows the failure of its latest push.
    if (latest.kind === 'push' || isStepOfStack(latest, operations)) return [];
    const isDeploy = ['deploy', 'upgrade', 'stack-deploy'].includes(latest.kind);
    return [
      {
        key,
        name: name ?? detailText(latest.title),
        href: linkTo(['operations', latest.id]),
        shown: { tone: 'bad', label: isDeploy ? 'overview.deployFailed' : 'operation.failed' },
        detail: detailText(latest.problem),
      },
    ];
  });
}

/** Returns the warnings, most severe first. Cordoned hosts are included because they are easy to forget. */
export function warningsOf(
  state: MeshState,
  detailText: DetailText = (source) => source?.detail ?? '',
): readonly Warning[] {
  const { hosts = [], apps = [], stacks = [], containersOf, routes = [], alerts = [], nowMs } = state;
  const hostWarnings = hosts.map((host): Warning => {
    const detail = detailText(host.networkProblem ?? host.proxyProblem) || host.zone;
    return { key: host.id, name: host.name, href: linkTo(['hosts', host.id]), shown: hostState(host), detail };
  });
  const added = alerts.filter(({ kind }) => !SHOWN_AS_STATE.includes(kind));
  // These alerts say more than the state of their app.
  const crashing = added.filter(({ kind }) => kind === 'app.crash-loop' || kind === 'app.out-of-memory');
  const appWarnings = apps.flatMap((app): Warning[] => {
    const name = `${app.stack}/${app.name}`;
    const containers = containersOf?.get(name) ?? [];
    const shown = appState(app, containers, nowMs, routes);
    if (severityOf(shown.tone) === 0 || crashing.some((one) => `${one.stack}/${one.app}` === name)) return [];
    const why =
      containers.find((container) => containerState(container).tone === 'bad')?.reason ?? routeProblems(app, routes)[0];
    const detail = [shown.ready !== shown.wanted && `${shown.ready}/${shown.wanted}`, detailText(why)]
      .filter(Boolean)
      .join(' · ');
    return [{ key: name, name, href: linkTo(['apps', app.stack, app.name]), shown, detail }];
  });
  const alertWarnings = added.map(
    (alert): Warning => ({
      key: `${alert.kind} ${alert.id}`,
      ...targetOf(alert),
      shown: alert.silencedUntil
        ? { tone: 'warn', label: 'overview.silenced' }
        : { tone: 'bad', label: 'overview.alert' },
      detail: detailText({ detail: alert.message, ...(alert.codedMessage && { codedDetail: alert.codedMessage }) }),
    }),
  );
  // A failed push and its operation are one failure. The one that has a reason is kept, and the push if both have one.
  const failures = [
    ...stacks.flatMap((stack) => stackWarning(stack, detailText) ?? []),
    ...operationWarnings(state, detailText),
  ];
  const deploys = [...Map.groupBy(failures, ({ key }) => key).values()].flatMap(
    (same) => same.find(({ detail }) => detail !== '') ?? same.slice(0, 1),
  );
  return [...hostWarnings, ...appWarnings, ...alertWarnings, ...deploys]
    .filter(({ shown }) => severityOf(shown.tone) > 0)
    .sort((a, b) => severityOf(b.shown.tone) - severityOf(a.shown.tone));
}
