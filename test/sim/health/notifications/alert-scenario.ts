import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { webhookChannel } from '../../../framework/put-command.ts';

export const MINUTE_MS = 60_000;

/** Lists the kinds of the current alerts, as the first running host sees them. */
export const kindsOn = (mesh: MemoryMesh): string[] =>
  (mesh.running[0]?.platform.alerts() ?? []).map(({ kind }) => kind).sort();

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
