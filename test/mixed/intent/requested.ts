// Compares two inventories with the requests between them:
//
// - A fact changes only if a request or a documented rule may change it.
// - A fact has the value of the request that came after all others and has succeeded. If requests overlap, it has the value of one,
//   or of the one that the docs name.
// - A rollout that has failed, or was aborted or superseded, leaves the app as it was.

import { matches } from './inventory.ts';
import { describe, kindOfFact, type Period, type SentRequest } from './period.ts';
import { changesByRule } from './retention.ts';

/** These follow from other facts, or other invariants explain their changes. Only plans are compared with them. */
const DERIVED = [
  '*',
  '* pending-variable|file-variable',
  '* app * runs version',
  '* app * route * urls',
  '* volume * copy',
  'mesh temporary-stack *',
];
/** Nothing of these kinds may appear without a request. Other facts can, such as a version or a backup. */
const ASKED_FOR = [
  '* bin|git',
  '* app|link *',
  '* app * route *',
  'mesh team * member|grant *',
  'mesh domain|ssh-key *',
];
const DELETABLE = ['mesh backup *', 'mesh image * *', '* app * version *', '* volume *', '* volume * old-copy *'];

const isAny = (patterns: readonly string[], key: string) => patterns.some((pattern) => matches(pattern, key));
const touches = ({ may, sets }: SentRequest, key: string) => sets.has(key) || isAny(may, key);

/** Lists what a fact is a part of. For `shop app web replicas`, that is `shop app web`. A stack's settings are parts of the stack. */
function ownersOf(key: string): string[] {
  const words = key.split(' ');
  const owners = words.map((_, at) => words.slice(0, at).join(' ')).slice(2);
  return isAny(['* setting|backup-schedule|updates *', '* variable|password'], key) ? words.slice(0, 1) : owners;
}

export function checkRequested(period: Period): void {
  const { subject, before, after, requests } = period;
  const asked = requests.flatMap(({ sets }) => [...sets.keys()]);
  for (const key of new Set([...before.facts.keys(), ...after.facts.keys(), ...asked])) {
    if (key.split(' ')[0] !== subject || isAny(DERIVED, key)) continue;
    if (before.facts.get(key) !== after.facts.get(key)) checkChange(period, key);
    if (asked.includes(key)) checkValue(period, key);
    if (matches('* app * runs release|image', key)) checkReverted(period, key);
  }
}

function checkReverted({ run, before, after, requests }: Period, key: string): void {
  const app = key.split(' ', 3).join(' ');
  const deploys = requests.filter((request) => [app, `${app} runs version`].some((each) => touches(request, each)));
  const haveAllFailed = deploys.length > 0 && deploys.every(({ route, hasFailed }) => route === 'deploy' && hasFailed);
  if (!haveAllFailed || !before.facts.has(key) || !run.mesh.wasHealthy(before.atMs, after.atMs)) return;
  run.journal.count('failed rollout compared');
  if (before.facts.get(key) !== after.facts.get(key))
    run.journal.fail(
      'a setting stays',
      `${kindOfFact(key)} after a failed rollout`,
      `"${key}" went from ${before.facts.get(key)} to ${after.facts.get(key)}. These have failed: ${deploys.map(describe).join(', ')}`,
    );
}

/** Returns the requests that may have decided a fact, of several that have not known of each other. */
function winnersOf({ run }: Period, key: string, rivals: readonly SentRequest[]): readonly SentRequest[] {
  if (rivals.some(({ hasSucceeded }) => !hasSucceeded)) return rivals;
  // The removal of a member wins over a change of the role. With 201, the member was added again.
  if (matches('mesh team * member *', key)) {
    const removals = rivals.filter(({ route }) => route === 'deleteTeamMember');
    return removals.length > 0 && rivals.every(({ status }) => status !== 201) ? removals : rivals;
  }
  // The later push of a mutable tag wins.
  if (!matches('mesh image * 1|2 digest', key) || run.mesh.clockErrorMs > 0) return rivals;
  return rivals.filter(({ answeredMs }) => rivals.every(({ sentMs }) => sentMs <= answeredMs));
}

function checkChange(period: Period, key: string): void {
  const { run, before, after, requests } = period;
  if (!before.facts.has(key) && !isAny(ASKED_FOR, key)) return;
  // The change of the owner is checked by itself.
  if (ownersOf(key).some((owner) => before.facts.get(owner) !== after.facts.get(owner))) return;
  const isDeleted = isAny(DELETABLE, key) && !after.facts.has(key);
  if (requests.some((request) => touches(request, key))) return;
  if (changesByRule(period, key)) {
    run.journal.count(`${kindOfFact(key)} changes by its rule`);
    return;
  }
  run.journal.fail(
    isDeleted ? 'nothing goes unasked' : 'a setting stays',
    kindOfFact(key),
    `"${key}" went from ${before.facts.get(key)} to ${after.facts.get(key)}. The requests were: ${requests.map(describe).join(', ')}`,
  );
}

const hasOtherDeploy = ({ requests }: Period, request: SentRequest) =>
  requests.some((other) => other !== request && other.route === 'deployStack');

function checkValue(period: Period, key: string): void {
  const { run, before, after, requests } = period;
  const found = after.facts.get(key);
  const rivals = requests.filter((request) => [key, ...ownersOf(key)].some((each) => touches(request, each)));
  // One that had ended before another began, and that the other has overwritten, is no rival.
  const isOverwritten = (request: SentRequest) =>
    rivals.some((later) => later.hasSucceeded && later.sets.has(key) && request.endedMs <= later.sentMs);
  const last = rivals.filter((request) => !isOverwritten(request));
  const winner = last.find(({ hasSucceeded, sets }) => hasSucceeded && sets.has(key));
  if (winner === undefined || last.some(({ sets }) => !sets.has(key)) || changesByRule(period, key)) return;
  // A rollout that fails on one side of a partition goes back to what that side knew.
  if (last.some(({ hasFailed }) => hasFailed) && run.mesh.wasSplitSince(before.atMs)) return;
  // A stack's variables are stored with its files. If both sides of a partition deploy, the later one wins with both.
  if (matches('* variable|password', key) && run.mesh.wasSplitSince(before.atMs) && hasOtherDeploy(period, winner))
    return;
  // The loss of the owner is checked by itself.
  if (ownersOf(key).some((owner) => before.facts.has(owner) && !after.facts.has(owner))) return;
  run.journal.count('value compared with its request');
  if (winnersOf(period, key, last).some(({ sets }) => sets.get(key) === found)) return;
  run.journal.fail(
    'a request has its effect',
    `${winner.route} ${kindOfFact(key)}`,
    `"${key}" is ${found} after ${last.map(describe).join(', ')}`,
  );
}
