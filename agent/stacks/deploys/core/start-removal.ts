import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { StackPart } from '../../../../protocol/schemas/stacks/stack.ts';
import type { StackInput } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import type { DeployState } from '../../../../protocol/schemas/workloads/stack.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { deployStateOf, forkOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { withStop } from '../../../workloads/apps/core/stopped-stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { gitStackRecords } from '../git-records.ts';
import { settingsRecords } from '../records.ts';
import { timeInBinMs, timeToLiveMs } from './expiry.ts';
import { inventoryOf, union } from './inventory.ts';
import { asStackRun, type StackRun, startOnStack } from './operation-types.ts';
import { othersOf, refuseOthers } from './others.ts';
import { generatedKeyOf } from './push-states.ts';
import { releaseCommandJobsOf } from './release-command-jobs.ts';
import { acceptOperation, deployStateWrite, EPOCH, runningOperationOf } from './stacks.ts';

// Decides what the removal of a stack deletes, and starts it.
//
// - It deletes what the source has created. The rest goes only if the user says so, or if the stack is in the bin.
// - Volumes stay, with three exceptions: the user asks to delete them, the stack is a fork, or its time to live has ended.
//   In the last case, only the volumes go that were created since the stack became temporary.
// - It joins a running removal of the same scope, and supersedes any other operation. It also disconnects the repository.

type DeleteCommand = CommandOf<'stack.delete'>;

/** What a removal deletes besides the apps, networks and routes of the source. */
interface Scope {
  /** Whether it includes the apps, databases and secrets that the source did not create. */
  readonly includesOthers: boolean;
  /** Whether a user has asked to delete the volumes, now or when the stack went to the bin. */
  readonly includesVolumes: boolean;
  /** The volumes that were created since this time are deleted. Absent if all stay. */
  readonly volumesSince: string | undefined;
}

/** Starts removing a stack. */
export function startRemoval(command: DeleteCommand, view: CatalogView, context: DecideContext): Verdict {
  const { stack, isExpiry } = command;
  if (!exists(view, stack)) return refuse('not-found', msg('stacks.not-found', { stack }));
  const expired = isExpiry ? expiredTimerOf(view, stack, context) : undefined;
  // A user has extended the time to live, or undeleted the stack, since the timer fired.
  if (isExpiry && expired === undefined) return refuse('conflict', msg('stacks.changed', { stack }));
  const scope = scopeOf(view, command, expired === 'time-to-live');
  const refused = refuseOthers(view, scope.includesOthers ? { ...command, others: 'remove' } : command);
  if (refused !== undefined) return refused;
  const running = runningOperationOf(view, stack);
  if (running !== undefined && isRemovalOf(running, scope)) return acceptOperation(running, []);

  const started = startOnStack('stack-remove', stack, inputOf(view, stack, scope), view, context);
  if (!started.ok) return started;
  const operation = asStackRun(started.operation);
  const stopped = overlay(view, stopWrites(view, operation, scope, context.nowMs));
  return acceptOperation(operation, [
    deployStateWrite(stopped, stack, stateDuring(view, operation), context.nowMs),
    ...started.writes,
    ...sourceDeletions(view, stack, scope),
  ]);
}

/** A repository or saved settings count too, even without the stack's own record. */
const exists = (view: CatalogView, stack: string): boolean =>
  (readStack(view, stack) ?? view.get(gitStackRecords.key(stack)) ?? view.get(settingsRecords.key(stack))) !==
  undefined;

function expiredTimerOf(view: CatalogView, stack: string, context: DecideContext): 'time-to-live' | 'bin' | undefined {
  const { nowSinceMs = () => context.nowMs } = context;
  const { deploys, stop } = readStack(view, stack) ?? {};
  if (deploys && timeToLiveMs(view, deploys, nowSinceMs) <= 0) return 'time-to-live';
  if (stop?.bin && timeInBinMs(view, stop.bin, nowSinceMs) <= 0) return 'bin';
  return undefined;
}

function scopeOf(view: CatalogView, { stack, others, volumes }: DeleteCommand, hasTimeToLiveEnded: boolean): Scope {
  const { deploys, stop } = readStack(view, stack) ?? {};
  const includesOthers = others === 'remove' || stop?.bin !== undefined;
  const includesVolumes = volumes === true || stop?.bin?.deletesVolumes === true;
  if (includesVolumes || forkOf(view, stack)) return { includesOthers, includesVolumes, volumesSince: EPOCH };
  return { includesOthers, includesVolumes, volumesSince: hasTimeToLiveEnded ? deploys?.temporarySince : undefined };
}

const isRemovalOf = ({ kind, input }: StackRun, { includesOthers, volumesSince }: Scope): boolean =>
  kind === 'stack-remove' &&
  input.volumesSince === volumesSince &&
  (input.removesOthers !== undefined) === includesOthers;

/** Lists what the removal deletes. That is only what exists now, because that is what its user has seen. */
function inputOf(view: CatalogView, stack: string, scope: Scope): StackInput {
  const { includesOthers, includesVolumes, volumesSince } = scope;
  const others = includesOthers ? othersOf(view, stack) : [];
  const namesOf = (kind: StackPart['kind']) => others.flatMap((part) => (part.kind === kind ? part.name : []));
  const inventory = inventoryOf(view, stack);
  const apps = [...inventory.apps, ...releaseCommandJobsOf(view, stack, inventory), ...namesOf('app')];
  const removesOthers = {
    databases: namesOf('database'),
    secrets: namesOf('secret'),
    volumes: includesVolumes ? namesOf('volume') : [],
  };
  return {
    apps: apps.map((name) => ({ name, change: 'remove' })),
    ...(forkOf(view, stack) && { removesFork: true }),
    ...(volumesSince && { volumesSince }),
    ...(includesOthers && { removesOthers }),
  };
}

/** Keeps a stopped stack stopped until it is gone. The removal takes over from an operation that is stopping or starting it. */
function stopWrites(view: CatalogView, operation: StackRun, { includesVolumes }: Scope, nowMs: number): Write[] {
  const { id: operationId, stack, createdAt } = operation;
  const record = readStack(view, stack);
  if (record?.stop === undefined) return [];
  const bin = record.stop.bin ?? { removedAt: createdAt, deletesVolumes: includesVolumes };
  return [{ key: stackRecords.key(stack), value: withStop(record, { reason: 'bin', operationId, bin }, nowMs) }];
}

/** Returns the deploy state while a removal runs. It has no time to live, and its inventory includes the generated deploy key. */
function stateDuring(view: CatalogView, { id: operationId, stack, createdAt }: StackRun): DeployState {
  const before: Partial<DeployState> = deployStateOf(view, stack) ?? {};
  const { expiresAt: _expiry, nextSource: _source, temporarySince: _since, ...kept } = before;
  const inventory = inventoryOf(view, stack);
  const deployKey = generatedKeyOf(view.get(gitStackRecords.key(stack)))?.secret;
  const secrets = union(inventory.secrets, deployKey === undefined ? [] : [deployKey]);
  return { retained: [], createdAt, ...kept, inventory: { ...inventory, secrets }, operationId };
}

/** Disconnects the repository. The saved settings go only with all volumes, because the data that stays may need their passwords. */
function sourceDeletions(view: CatalogView, stack: string, { volumesSince }: Scope): Write[] {
  const settingsKey = settingsRecords.key(stack);
  const gitKey = gitStackRecords.key(stack);
  return [
    ...(volumesSince === EPOCH && view.get(settingsKey) ? [{ key: settingsKey, value: undefined }] : []),
    ...(view.get(gitKey) ? [{ key: gitKey, value: undefined }] : []),
  ];
}
