import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { HostIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import type { StagedTransfer } from '../volumes/volume-files.ts';
import { receiverOf } from '../volumes/workers/relayed-transfers.ts';
import { awaitCurrent } from '../volumes/workers/serve-steps.ts';
import { defineStep, StepClient } from '../volumes/workers/step-client.ts';
import type { StepServer } from '../volumes/workers/step-server.ts';
import { Copies, DurationMs } from '../volumes/workers/steps.ts';
import type { StandbysContext } from './context.ts';

/** Copying is repeated while the app runs, until a pass is this short or the limit is reached. That keeps the staged files few. */
const SHORT_PASS_MS = 5_000;
const LIVE_ATTEMPTS_MAX = 4;

const Request = Type.Object({ sources: Copies, to: HostIdSchema, tickets: Type.Array(Type.String()) });
/** `offsetMs` is the time from the start of the transfer to the instant that was copied. */
const Sent = Type.Object({ offsetMs: DurationMs, pausedMs: DurationMs, isFenced: Type.Boolean() });

const transferStep = defineStep('standby', Request, Sent, { isLong: true });

/** Sends one instant of a set's volumes to its standby. `hostId` has the volumes: it is this host, or a worker that it acts for. */
export function transferInstant(
  context: StandbysContext,
  hostId: HostId,
  request: Type.Static<typeof Request>,
  signal: AbortSignal,
): Promise<Type.Static<typeof Sent>> {
  if (hostId === context.hostId) return transferFromHere(context, request, signal);
  return new StepClient(context, hostId).run(transferStep, request, signal);
}

/** Lets members start transfers on this host, if it serves steps. */
export function serveTransfers(context: StandbysContext, server: StepServer | undefined): void {
  server?.serve(transferStep, async (request, { signal }) => {
    await awaitCurrent(context, context.copies, request.sources, signal);
    return transferFromHere(context, request, signal);
  });
}

/** Sends while the app runs, stages the remaining changes of one instant on this host, and sends those after the pause. */
async function transferFromHere(
  context: StandbysContext,
  { sources, to, tickets }: Type.Static<typeof Request>,
  signal: AbortSignal,
): Promise<Type.Static<typeof Sent>> {
  const { volumeFiles, pointInTime, copies, clock, setOf } = context;
  const beganMs = clock.monotonicMs();
  const isFenced = sources.every(({ stack, volume }) => setOf(stack, volume)?.isAutomatic === true);
  await using stack = new AsyncDisposableStack();
  const transfers: StagedTransfer[] = [];
  for (const [at, { dockerName }] of sources.entries())
    transfers.push(
      stack.use(await volumeFiles.startTransfer(dockerName, receiverOf(context, to, tickets[at] ?? ''), signal)),
    );
  for (let passes = 0; passes < LIVE_ATTEMPTS_MAX; passes++) {
    const startMs = clock.monotonicMs();
    await Promise.all(transfers.map((transfer) => transfer.send()));
    if (clock.monotonicMs() - startMs < SHORT_PASS_MS) break;
  }
  // An operation that holds the containers may be changing the files.
  const checkUnheld = () => {
    if (sources.some((copy) => copies.isHeld(copy))) throw new ShoalError('conflict', msg('standbys.changed'));
  };
  checkUnheld();
  const refs = sources.map(({ stack, volume }) => ({ stack, name: volume }));
  const { atMs, pausedMs } = await pointInTime.capture(refs, transfers, signal).catch((error: unknown) => {
    // It is this host's disk that is full, so the standby's host must not be replaced.
    const isFull = error instanceof ShoalError && error.code === 'disk-full';
    throw isFull ? new ShoalError('conflict', error.codedMessage) : error;
  });
  checkUnheld();
  await Promise.all(transfers.map((transfer) => transfer.finish()));
  return { offsetMs: Math.floor(atMs - beganMs), pausedMs, isFenced };
}
