import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { isCrashLooping } from '../../../../protocol/workloads/crash-loop.ts';
import { countFinished, endedOf } from '../../../../protocol/workloads/ended-replicas.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import type { Draft } from './draft.ts';
import { firstStartOf, hasData } from './first-starts.ts';
import type { Fleet } from './host-capacity.ts';
import type { DraftedApp } from './plan-apps.ts';
import { deployedVersions } from './stack-data.ts';

// What a plan says about the current state of its apps, where the deploy may not do what the user expects.

/** Notes the unchanged services that have finished. `docker compose up` would run them again, but a deploy does not. */
export function reportFinished(draft: Draft, apps: readonly DraftedApp[]): void {
  for (const { app, definition, change } of apps) {
    if (change !== 'unchanged' || !definition.spec.compose) continue;
    const names = { stack: app.stack, name: app.name };
    if (app.mode === 'job') draft.report('note', msg('stacks.job-not-repeated', names), definition.at);
    else if (countFinished(app) > 0) draft.report('note', msg('stacks.finished-not-repeated', names), definition.at);
  }
}

/** Notes the ports that a deploy opens directly on hosts. No route serves them, so the plan's addresses lack them. */
export function reportHostPorts(draft: Draft, stack: string, apps: readonly DraftedApp[]): void {
  const deployed = deployedVersions(draft.before, stack);
  for (const { definition, version } of apps) {
    const { name, at } = definition;
    const open = deployed.filter(({ app }) => app === name).flatMap(hostPortsOf);
    const ports = hostPortsOf(version).filter((port) => !open.includes(port));
    if (ports.length > 0) draft.report('note', msg('stacks.opens-host-ports', { name, ports }), at);
  }
}

const hostPortsOf = ({ spec }: Version): string[] =>
  (spec.ports ?? []).flatMap(({ address = '0.0.0.0', host, protocol = 'tcp' }) =>
    host === undefined ? [] : `${address}:${host}/${protocol}`,
  );

/** Warns of the unchanged apps that do not work, because a deploy succeeds without waiting for them. */
export function reportFailing(draft: Draft, apps: readonly DraftedApp[], { containers, nowMs }: Fleet): void {
  const byApp = Map.groupBy(containers, ({ appUid }) => appUid);
  for (const { app, deployment, definition, change } of apps) {
    if (change !== 'unchanged' || isJob(app)) continue;
    const own = byApp.get(app.uid) ?? [];
    if (firstStartOf(draft.before, app.stack, app.name, own) !== undefined) continue;
    const [reason] = own.flatMap((container) => failureOf(container, nowMs) ?? []);
    if (endedOf(deployment).failed.length > 0) draft.report('warning', msg('stacks.started-again'), definition.at);
    else if (reason)
      draft.report('warning', msg('stacks.still-failing', { app: `${app.stack}/${app.name}`, reason }), definition.at);
  }
}

/** Warns of each app with data that is replaced during its first start, such as a database that is still creating its files. */
export function reportInterruptedStarts(
  draft: Draft,
  { stack, fleet }: { readonly stack: string; readonly fleet: Fleet },
  apps: readonly DraftedApp[],
): void {
  for (const { definition, version } of apps) {
    const starting = firstStartOf(draft.before, stack, definition.name, fleet.containers);
    if (starting !== undefined && starting.specHash !== version.specHash && hasData(draft.before, stack, definition))
      draft.report('warning', msg('stacks.interrupts-first-start', { name: definition.name }), definition.at);
  }
}

/** Checks whether a container of an app is unhealthy or keeps crashing. */
export const isFailing = ({ containers, nowMs }: Fleet, stack: string, app: string): boolean =>
  containers.some((each) => each.stack === stack && each.app === app && failureOf(each, nowMs) !== undefined);

function failureOf(container: Container, nowMs: number): Message | undefined {
  const { phase, health, reason, lastCrash } = container;
  if (reason && (health === 'unhealthy' || phase === 'backoff')) return fromDetail(reason);
  return lastCrash && isCrashLooping(container, nowMs) ? fromDetail(lastCrash) : undefined;
}
