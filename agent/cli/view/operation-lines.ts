import {
  type AppOperation,
  isBackupOperation,
  isImageOperation,
  isMoveOperation,
  isSequential,
  isStackDataOperation,
  isStackOperation,
  isVolumeOperation,
  type Operation,
  type OperationStep,
} from '../../../protocol/schemas/foundation/operation.ts';
import { backupStepKey, backupStepText } from './backups.ts';
import { printableLine } from './format.ts';
import { imageStepKey, imageStepText } from './image-steps.ts';
import { moveStepKey, moveStepText } from './move-steps.ts';
import { operationTitle, rolloutLines } from './operation-frame.ts';
import { amount, quarter, sources } from './progress.ts';
import { rebootStepText } from './reboots.ts';
import { appProgress } from './stacks.ts';
import { volumeStepKey, volumeStepText } from './volumes.ts';

/** Converts an operation's updates to plain lines, one per change, for pipes and CI logs. */
export class OperationLines {
  readonly #last = new Map<string, string>();
  #hasTitle = false;

  /** Returns the lines for what has changed since the previous call. */
  next(operation: Operation): string[] {
    const lines = this.#hasTitle ? [] : [`${operationTitle(operation)}  ${operation.id}`];
    this.#hasTitle = true;
    for (const { of, state, text } of linesOf(operation)) {
      if (this.#last.get(of) === state) continue;
      this.#last.set(of, state);
      lines.push(text);
    }
    return lines;
  }
}

/** Returns each step's line. A line is printed again when its `state` changes. */
function linesOf(operation: Operation): { readonly of: string; readonly state: string; readonly text: string }[] {
  if (isVolumeOperation(operation))
    return [{ of: operation.id, state: volumeStepKey(operation), text: volumeStepText(operation) }];
  if (isStackDataOperation(operation)) return operation.steps.flatMap(linesOf);
  if (isBackupOperation(operation))
    return [{ of: operation.id, state: backupStepKey(operation), text: backupStepText(operation) }];
  if (isSequential(operation)) return [];
  if (operation.kind === 'reboot')
    return operation.steps.map((step) => {
      const text = rebootStepText(step, operation);
      return { of: step.hostId, state: text, text };
    });
  if (operation.kind === 'mesh-upgrade')
    return operation.steps.map(({ hostId, hostName, step }) => ({
      of: hostId,
      state: step,
      text: printableLine(`${hostName} ${step}`),
    }));
  if (isStackOperation(operation)) {
    const active = operation.apps.filter(({ state, detail }) => state !== 'waiting' || detail !== undefined);
    const { id, stack, activity: { detail, codedDetail } = {} } = operation;
    const steps = active.map((app) => {
      const text = `${stack}/${app.name} ${appProgress(app)}`;
      return { of: app.name, state: text, text };
    });
    // The size in an activity changes every few seconds.
    return detail
      ? [{ of: id, state: codedDetail?.code ?? detail, text: `${stack} ${printableLine(detail)}` }, ...steps]
      : steps;
  }
  if (isImageOperation(operation)) {
    return operation.steps.map((step) => ({
      of: step.hostId,
      state: imageStepKey(step),
      text: imageStepText(step),
    }));
  }
  if (isMoveOperation(operation)) {
    const steps = operation.steps.map((step) => ({
      of: step.containerId,
      state: moveStepKey(step),
      text: moveStepText(step),
    }));
    return [...(operation.volumeMoves ?? []).flatMap(linesOf), ...steps];
  }
  const notes = rolloutLines(operation).map((line, index) => ({ of: `rollout ${index}`, state: line, text: line }));
  const steps = operation.steps.map((step) => ({
    of: step.containerId ?? `replica ${step.replica}`,
    state: stateKey(step),
    text: stepText(operation, step),
  }));
  return [...notes, ...steps];
}

/** Returns a key that changes with the step, with each quarter of an image pull, and with the ports or machines that it waits for. */
function stateKey(step: OperationStep): string {
  const part = step.step === 'pulling' && step.pull !== undefined ? quarter(step.pull) : 0;
  const ports = step.step === 'auction' || step.codedDetail?.code === 'health.waiting-for-port' ? step.detail : '';
  return `${step.step} ${step.hostName} ${part} ${ports}`;
}

function stepText(operation: AppOperation, step: OperationStep): string {
  const place = step.hostName === undefined ? '' : ` on ${step.hostName}`;
  const pulled = step.step === 'pulling' && step.pull !== undefined ? ` ${amount(step.pull)}${sources(step.pull)}` : '';
  // The operation's error reports why a replica failed.
  const detail = step.detail === undefined || step.step === 'failed' ? '' : `: ${printableLine(step.detail)}`;
  return `${operation.stack}/${operation.app}/${step.replica}${place} ${step.step}${pulled}${detail}`;
}
