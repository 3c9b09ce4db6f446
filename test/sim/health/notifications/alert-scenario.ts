import { formatMessage } from '../../../../protocol/messages/message.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { webhookChannel } from '../../../framework/put-command.ts';

export const MINUTE_MS = 60_000;

/** Lists the problems that cause an alert, as a host sees them. */
export const alertsOn = (host: MemoryHost | undefined) =>
  (host?.platform.problems.find() ?? [])
    .filter(({ severity, isIncluded }) => severity !== 'info' && !isIncluded)
    .map(({ since: _since, ...problem }) => ({ ...problem, message: formatMessage(problem.message) }));

/** Lists the kinds of the current alerts, as the first running host sees them. */
export const kindsOn = (mesh: MemoryMesh): string[] =>
  alertsOn(mesh.running[0])
    .map(({ kind }) => kind)
    .sort();

export const alertsAre = (mesh: MemoryMesh, kinds: readonly string[], deadlineMs: number) =>
  mesh.until(`the alerts [${kinds}]`, () => kindsOn(mesh).join() === kinds.join(), deadlineMs);

/** Adds a channel, and returns the kinds of all incidents that it gets. */
export async function notifiedKinds(mesh: MemoryMesh): Promise<Set<string>> {
  const kinds = new Set<string>();
  mesh.postWebhook = async (_url, body) => {
    for (const { kind } of JSON.parse(body).incidents) kinds.add(kind);
    return undefined;
  };
  await mesh.run(1, webhookChannel(mesh.host(1).platform, 'https://hooks.test/secret'));
  return kinds;
}
