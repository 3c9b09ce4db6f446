// The documented rules by which something goes, or changes, without a request. Few runs are long enough for the rules that take a day.

import type { ApiItem } from '../../../protocol/api-client.ts';
import { isUpstreamCache, stacks } from '../test-app.ts';
import { keysOf, matches } from './inventory.ts';
import type { Period } from './period.ts';

const DAY_MS = 86_400_000;
/** A timer that has waited for an absent host acts within this time of its return. */
const TIMER_CHECK_MS = 120_000;
/** The default of `--keep-last`, and the number of backups from before restores and release commands. */
const KEPT_BACKUPS = 3;
const KEPT_VERSIONS = 50;

type Rule = (period: Period, words: readonly string[]) => boolean;

const haveDaysPassed = ({ before, after, run }: Period): boolean =>
  after.atMs - before.atMs > DAY_MS || run.mesh.hadOutageSince(before.atMs - TIMER_CHECK_MS, DAY_MS);

/** Returns the lowest value that a number has had in a period, or has been asked to have. */
function lowest({ before, after, allRequests }: Period, key: string): number {
  const values = [before.facts.get(key), after.facts.get(key), ...allRequests.map(({ sets }) => sets.get(key))];
  return Math.min(...values.flatMap((value) => (value === undefined ? [] : Number(value))));
}

/**
 * Manual backups and uploads stay. Of each other cause, the newest stay, also in each off-site target. A partial one never pushes out a
 * complete one. The automatic backups of a fork go with it, and those that a removed stack has in the mesh go after a week.
 */
const backupMayGo: Rule = (period, [, , id]) => {
  const { before, after, requests, run } = period;
  const backup = before.backups.find((each) => each.id === id);
  if (backup === undefined || (backup.hostNames.every((host) => run.lost.has(host)) && run.lost.size > 0)) return true;
  const { cause, stack, takenAt, state } = backup;
  if (cause === 'manual' || cause === 'upload') return false;
  if (cause === 'fork' || cause === 'base') return true;
  if (stack !== undefined && before.stacks.get(stack)?.fork && !after.stacks.get(stack)?.fork) return true;
  const pushesOut = (other: ApiItem<'listBackups'>) =>
    other.stack === stack &&
    other.cause === cause &&
    other.takenAt > takenAt &&
    (other.state === 'complete' || state === 'partial');
  const newer = after.backups.filter(pushesOut);
  const offSite = backup.places.filter((place) => place !== 'mesh');
  if (stack !== undefined && !after.stacks.has(stack) && offSite.length === 0 && haveDaysPassed(period)) return true;
  const count = Math.min(
    newer.length,
    ...offSite.map((place) => newer.filter(({ places }) => places.includes(place)).length),
  );
  const deleted = requests.filter(({ route }) => route === 'deleteBackup').length;
  const chosen =
    cause === 'schedule' ? [stack ?? 'mesh', 'mesh'].map((each) => lowest(period, `${each} backup-schedule keep`)) : [];
  return count + deleted >= Math.min(KEPT_BACKUPS, ...chosen);
};

/** An app keeps its newest versions, and the one that runs. Both sides of a partition can use one number, so one is renumbered. */
const versionMayGo: Rule = (period, [stack, , app, , number]) => {
  const { before, after, requests, run } = period;
  const key = `${stack} app ${app}`;
  if (run.mesh.wasSplitSince(before.atMs)) return true;
  if (after.facts.get(`${key} runs version`) === number) return false;
  const newer = keysOf(after.facts, `${key} version *`).filter(
    (each) => Number(each.split(' ').at(-1)) > Number(number),
  );
  const deleted = requests.filter(({ route }) => route === 'deleteVersion').length;
  return newer.length + deleted >= Math.min(KEPT_VERSIONS, lowest(period, `${key} setting keep-versions`));
};

/** Pushed images stay, unless their repository has a retention rule, which spares immutable tags. Stacks build only into repositories that are named after `web`. */
const imageMayGo: Rule = (period, [, , repository = '', tag = '']) => {
  if (repository.endsWith('/web')) return true;
  // The cache of an upstream registry drops what has not been used for days.
  if (isUpstreamCache(repository) && haveDaysPassed(period)) return true;
  const hasRule = ({ facts }: Period['before']) => facts.has(`mesh immutable-tags ${repository}`);
  if (tag.startsWith('v') && [period.before, period.after].every(hasRule)) return false;
  const kept = keysOf(period.after.facts, `mesh image ${repository} *`).length;
  const deleted = period.requests.filter(({ route }) => route === 'deleteImage').length;
  return kept + deleted >= lowest(period, `mesh image-retention ${repository}`);
};

const hadFact = ({ before, after }: Period, key: string) => before.facts.has(key) || after.facts.has(key);

/** A team's registry gets images only while that team owns them. */
const mayBeReplicated: Rule = ({ before, after, requests }, [, , team]) =>
  [before, after].some(({ facts }) => facts.get('mesh shared-namespace') === team) ||
  requests.some(({ may }) => may.includes('mesh shared-namespace'));

/** A stack that leaves the bin gives up the addresses that other stacks have taken. */
const routeMayGo: Rule = ({ after, requests, everHad }, words) => {
  const [stack, , , , address = ''] = words;
  const others = stacks.filter((name) => name !== stack).join('|');
  const wasInBin = requests.some(({ route }) => route === 'deleteStack');
  const isShared = !address.startsWith('automatic') && everHad(`${others} app * route ${address}`);
  return wasInBin && isShared && !after.facts.has(words.join(' '));
};

/** The empty volumes of an app's first deploy go shortly after that has failed. `data survives` checks that they were empty. */
const volumeMayGo: Rule = ({ before, requests, allRequests }, [stack]) =>
  allRequests.some((each) => {
    const { stack: deployed, app } = (each.request.params ?? {}) as Readonly<Record<string, string>>;
    const isEarlier = each.route === 'deploy' && deployed === stack && !requests.includes(each);
    return isEarlier && each.hasFailed === true && !before.facts.has(`${stack} app ${app} runs version`);
  });

const rules: Readonly<Record<string, Rule>> = {
  'mesh backup *': backupMayGo,
  '* app * version *': versionMayGo,
  'mesh image * *': imageMayGo,
  '* app * route *': routeMayGo,
  'mesh pushes-to *': mayBeReplicated,
  '* app * replicas': (period, [stack, , app]) => hadFact(period, `${stack} app ${app} setting autoscale`),
  '* app api': ({ before, everHad }, [stack]) =>
    !before.facts.has(`${stack} app api`) && everHad(`${stack} build-definition api`),
  '* app api runs image|digest': (period, [stack]) => period.everHad(`${stack} build-definition api`),
  '* volume *': volumeMayGo,
  '* volume * old-copy *': (period, words) =>
    period.run.lost.has(period.before.facts.get(words.join(' ')) ?? '') ||
    // `data survives` checks that a second history stays.
    haveDaysPassed(period),
};

/** Checks whether a fact may have changed in a period without a request. */
export const changesByRule = (period: Period, key: string): boolean =>
  Object.entries(rules).some(([pattern, rule]) => matches(pattern, key) && rule(period, key.split(' ')));
