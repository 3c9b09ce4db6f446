import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { StepRecord } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { findStep } from '../../../foundation/operations/core/steps.ts';
import { fullNameOf } from './databases.ts';

/**
 * Says which data a database has after its import or upgrade has failed.
 *
 * @param oldVersion the version of its app that fits the old data
 */
export function revertNotesOf(steps: readonly StepRecord[], database: DatabaseRecord, oldVersion: number): Message[] {
  const dataSwitch = findStep(steps, 'switch-data');
  const revert = findStep(steps, `start-again ${database.name}`);
  // The database stays on the new data if only a later step has failed, such as the start of its standbys.
  if (dataSwitch !== undefined && revert === undefined) return [];

  const volume = `${database.stack}/${database.volume}`;
  // An early failure needs no revert, because the database has never stopped.
  const servesOldData = revert === undefined || revert.state === 'done';
  const outcome = servesOldData
    ? msg('databases.reverted')
    : msg('databases.not-reverted', { database: fullNameOf(database), version: oldVersion, volume });
  return dataSwitch?.state === 'done' ? [outcome, msg('databases.new-data-kept', { volume })] : [outcome];
}
