import { formatMessage } from '../../../../protocol/messages/message.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { webhookChannel } from '../../../framework/put-command.ts';
import { DAY_MS, passDays } from '../../framework/passing-time.ts';
import { boot, cutPower } from '../../storage/standbys/scenario.ts';

/** Long enough for a check of the problems, and then for the message that one has begun or ended. */
export const SETTLE_MS = 240_000;

/** Adds a channel, and returns what it gets, such as `firing job.missed`. */
export async function messagesOn(mesh: MemoryMesh): Promise<string[]> {
  const messages: string[] = [];
  mesh.postWebhook = async (_url, body) => {
    const { state, incidents, resolved = [] } = JSON.parse(body);
    messages.push(`${state} ${[...incidents, ...resolved].map(({ kind }) => kind)}`);
    return undefined;
  };
  await mesh.run(1, webhookChannel(mesh.host(1).platform, 'https://hooks.test/secret'));
  return messages;
}

export const problemsOn = (mesh: MemoryMesh): string[] =>
  mesh
    .host(1)
    .platform.problems.find()
    .map(({ message }) => formatMessage(message));

export const runFor = (mesh: MemoryMesh, days: number): Promise<void> => passDays(mesh, days, days, SETTLE_MS);

/** Turns the whole mesh off for some days, and on again. */
export async function turnOffFor(mesh: MemoryMesh, days: number, settleMs = SETTLE_MS): Promise<void> {
  for (const host of mesh.hosts) cutPower(mesh, host);
  mesh.clock.sleep(days * DAY_MS);
  for (const host of mesh.hosts) await boot(mesh, host);
  await mesh.advance(settleMs);
}
