// Where a new container may start, as docs/hosts/maintenance.md and docs/reference/deploy-rules.md say.

import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import { armHostOf } from '../layout.ts';
import { AMD64, APART, appOf } from '../test-app.ts';
import type { DockerContainer } from '../world.ts';
import type { Period } from './period.ts';

const isSame = (a: DockerContainer, b: DockerContainer) => a.host === b.host && a.engineId === b.engineId;

/** Checks the containers that are new in a period, and that only a user lifts a cordon. */
export function checkPlacement(period: Period): void {
  const { run, before, after } = period;
  for (const container of after.containers.filter((each) => !before.containers.some((old) => isSame(old, each)))) {
    const reason = whyMisplaced(period, container);
    run.journal.count('placement checked');
    if (reason !== undefined)
      run.journal.fail(
        'placement follows its rules',
        reason,
        `${container.labels[labelKeys.extra] || appOf(container)} has started on ${container.host}`,
      );
  }
  for (const host of run.hosts)
    if (staysCordoned(period, host) && after.facts.get(`mesh cordoned ${host}`) !== 'true')
      run.journal.fail('a setting stays', 'cordoned', `${host} is no longer cordoned`);
}

/** Checks whether a host was cordoned, and no user has changed that. A drain that is cancelled leaves the cordon that it has found. */
const staysCordoned = ({ before, requests }: Period, host: string): boolean =>
  before.facts.get(`mesh cordoned ${host}`) === 'true' &&
  requests.every(({ sets }) => !sets.has(`mesh cordoned ${host}`));

function whyMisplaced(period: Period, container: DockerContainer): string | undefined {
  const { run, before, after } = period;
  const { host, labels } = container;
  const [stack, app] = appOf(container).split('/');
  if (labels[labelKeys.extra] === AMD64 && host === armHostOf(run.layout)) return 'other CPU';
  // An app with a volume stays with it.
  if ((app === 'api' || app === APART) && staysCordoned(period, host)) return 'cordoned host';
  const avoided = before.containers.filter((each) => each.isRunning && appOf(each) === `${stack}/api`);
  const hasStayed = (old: DockerContainer) => after.containers.some((each) => each.isRunning && isSame(each, old));
  const isBeside = avoided.some((each) => each.host === host && hasStayed(each));
  return app === APART && isBeside ? 'beside the app that it avoids' : undefined;
}
