import type { HostId } from '../../../../../protocol/ids.ts';
import { copyDetail, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type {
  Move,
  MoveOperation,
  MoveOperationRecord,
  MoveStep,
} from '../../../../../protocol/schemas/foundation/operation.ts';
import { phaseName } from '../messages.ts';
import {
  type ObservedContainer,
  type ObservedMoves,
  remainingMoves,
  remainingOnHost,
  replacementOf,
} from './evaluate-moves.ts';

interface HostLookup {
  readonly nameOf: (hostId: HostId) => string;
  /** The containers in which to look for replacements. */
  readonly containers: ObservedMoves['containers'];
}

/**
 * Builds the API view of a drain or rebalance: its record, plus one step per container. Progress is never stored. It is computed
 * from the hosts' current reports.
 *
 * @param hasTargets whether to look up the new host of each moved container. Lists of operations skip this.
 */
export function composeMoves(
  record: MoveOperationRecord,
  given: ObservedMoves & Pick<HostLookup, 'nameOf'>,
  steward?: HostId,
  hasTargets = true,
): MoveOperation {
  // A container that waits for its volumes to move is not blocked.
  const stuck = new Map([...given.stuck].filter(([, { rule }]) => rule !== 'volume' || record.moveVolumes !== true));
  const observed = { ...given, stuck };
  const places = { nameOf: observed.nameOf, containers: hasTargets ? observed.containers : [] };
  const left = new Map(
    (record.state !== 'running'
      ? []
      : record.kind === 'drain'
        ? remainingOnHost(record, observed)
        : remainingMoves(record, observed)
    ).map((container) => [container.id, container]),
  );
  const steps = [
    ...record.moves.map((move): MoveStep => {
      const container = left.get(move.containerId);
      left.delete(move.containerId);
      return container === undefined ? finishedStep(move, record, places) : leavingStep(container, observed);
    }),
    ...[...left.values()].map((container) => leavingStep(container, observed)),
  ];
  const { host } = observed;
  const isOpen = record.state === 'running' && record.kind === 'drain';
  return {
    ...record,
    ...(steward === undefined ? {} : { steward }),
    ...(host === undefined ? {} : { hostName: host.name }),
    ...(isOpen && host?.blobsLeftBytes !== undefined ? { blobsLeftBytes: host.blobsLeftBytes } : {}),
    ...(isOpen && observed.dnsWaitMs ? { dnsWaitMs: observed.dnsWaitMs } : {}),
    steps,
    done: steps.filter(({ step }) => step === 'moved').length,
    total: steps.length,
  };
}

/** Returns the step of a container that has left its host, or whose operation has ended. */
function finishedStep(move: Move, record: MoveOperationRecord, { nameOf, containers }: HostLookup): MoveStep {
  const ended = record.unmoved.find(({ containerId }) => containerId === move.containerId);
  const step = ended?.outcome ?? (record.state === 'cancelled' ? 'stayed' : 'moved');
  const replacement = step === 'moved' ? containers.find(isReplacementOf(move, record)) : undefined;
  return {
    containerId: move.containerId,
    name: `${move.stack}-${move.app}-${move.replica}-${move.containerId.slice(-4).toLowerCase()}`,
    stack: move.stack,
    app: move.app,
    hostId: move.hostId,
    hostName: nameOf(move.hostId),
    ...(replacement === undefined ? {} : { toHostName: replacement.hostName }),
    step,
    ...(ended === undefined ? {} : copyDetail(ended)),
  };
}

/** Matches a replacement that was created while the operation ran. Later containers belong to other moves. */
const isReplacementOf =
  (move: Move, { createdAt, finishedAt = '9' }: MoveOperationRecord) =>
  (c: ObservedContainer): boolean =>
    c.stack === move.stack &&
    c.app === move.app &&
    c.cluster === move.cluster &&
    c.replica === move.replica &&
    c.hostId !== move.hostId &&
    c.createdAt >= createdAt &&
    c.createdAt <= finishedAt;

function leavingStep(container: ObservedContainer, observed: ObservedMoves): MoveStep {
  const replacement = replacementOf(container, observed);
  const stuck = observed.stuck.get(container.id);
  const { id: containerId, name, stack, app, hostId, hostName } = container;
  const step = container.phase === 'removing' ? 'removing' : replacement ? 'replacing' : stuck ? 'blocked' : 'waiting';
  return {
    containerId,
    name,
    stack,
    app,
    hostId,
    hostName,
    step,
    ...(replacement === undefined ? {} : { toHostName: replacement.hostName }),
    ...(step === 'waiting' && container.isGlobal === true ? toDetail(msg('apps.move-global')) : {}),
    ...(step === 'blocked' && stuck ? copyDetail(stuck) : {}),
    ...(step === 'replacing' && replacement ? toDetail(phaseName(replacement.phase)) : {}),
  };
}
