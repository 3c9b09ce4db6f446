import type { ComponentChildren } from 'preact';
import { isJob } from '../../../../protocol/run-state.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { downloadLog, type LogQuery, type LogSource } from '../../../api/logs.ts';
import { appState, containerState, routeProblems } from '../../../format/state.ts';
import { minuteMs } from '../../../store/clock.ts';
import { linkTo } from '../../../store/link.ts';
import { type AppName, useAlerts, useFailingRoutes, useOperations } from '../../../store/lists.ts';
import { useAsync } from '../../../store/resource.ts';
import { appText } from '../../../text/app-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Icon } from '../../../ui/icon.tsx';
import { Notices } from '../../../ui/notices.tsx';
import { isAppOperation } from '../../foundation/operations/subject.tsx';
import { plain } from '../../inspection/logs/ansi.ts';
import { rowPart } from '../../inspection/logs/row-text.ts';
import { failingContainers, isDeploy } from './app-facts.ts';
import { useRecentOperations } from './use-app-data.ts';

const LOG_LINES = 8;

/** Explains an app's most urgent problem: a failing container or route, a replica without a host, or a failed deploy. */
export function AppProblem({ app, containers }: { readonly app: App; readonly containers: readonly Container[] }) {
  const operations = useRecentOperations(app);
  const problems = routeProblems(app, useFailingRoutes());
  const { value: alerts } = useAlerts();
  const [failing, ...others] = failingContainers(app, containers, minuteMs.value);
  if (failing !== undefined)
    return <ContainerProblem key={failing.id} container={failing} otherCount={others.length} />;
  if (problems.length > 0) return <Notices of={problems} />;
  if (operations === undefined || operations.some(({ state }) => state === 'running')) return null;
  const count = isJob(app) ? 0 : appState(app, containers).wanted - containers.length;
  // A container that keeps crashing is removed before its replacement starts. The alert then has the cause.
  const alert = alerts?.find(
    (each) => each.stack === app.stack && each.app === app.name && each.kind === 'app.crash-loop',
  );
  if (count > 0 && alert !== undefined)
    return (
      <Problem title={appText('crashLoop')}>
        <p>{detailText({ detail: alert.message, ...(alert.codedMessage && { codedDetail: alert.codedMessage }) })}</p>
        <a href={linkTo(['apps', app.stack, app.name, 'logs'], { previous: 'true' })}>{t('operation.lastOutput')}</a>
      </Problem>
    );
  if (count > 0)
    return (
      <Problem title={appText('missing', { count })}>
        <a href={linkTo(['apps', app.stack, app.name], { tab: 'placement' })}>{appText('seePlacement')}</a>
      </Problem>
    );
  const deploy = operations.find(isDeploy);
  return deploy?.state === 'failed' ? <FailedDeploy key={deploy.id} deploy={deploy} /> : null;
}

/** Explains why an app does not exist, if its first deploy failed and was undone. */
export function FailedFirstDeploy({ name }: { readonly name: AppName }) {
  const deploy = useOperations({ ...name, limit: 1 })
    .value?.filter(isAppOperation)
    .find(isDeploy);
  return deploy?.state === 'failed' ? <FailedDeploy key={deploy.id} deploy={deploy} /> : null;
}

function FailedDeploy({ deploy }: { readonly deploy: AppOperation }) {
  const { id, stack, app, createdAt: since, problem } = deploy;
  // A rollout can give up before the host has added the container's output to the cause.
  const isQuoted = JSON.stringify(problem?.codedDetail ?? {}).includes('runtime.with-last-output');
  const needsOutput = problem?.code.startsWith('container-') === true && !isQuoted;
  const { value: lines } = useAsync(`output ${id}`, async () =>
    needsOutput
      ? readLastLines({ stack, app }, { previous: true, since }, (name) => problem.detail.includes(name))
      : '',
  );
  return (
    <Problem title={appText('deployFailed')}>
      <p class="lines">{detailText(problem)}</p>
      {lines && <pre title={appText('lastLines')}>{lines}</pre>}
      <p>
        <a href={linkTo(['operations', deploy.id])}>{appText('details')}</a> · <Age at={deploy.finishedAt} />
      </p>
    </Problem>
  );
}

function Problem({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  return (
    <section class="problem app-problem" aria-label={title}>
      <Icon name="warning" />
      <div class="grow column-tight">
        <strong>{title}</strong>
        {children}
      </div>
    </section>
  );
}

function ContainerProblem({ container, otherCount }: { readonly container: Container; readonly otherCount: number }) {
  const { id, name, hostName, restarts, phase, reason, lastCrash } = container;
  // If the log cannot be read, the cause is shown without it.
  const { value: lines } = useAsync(`${id} ${restarts} ${phase}`, () => readLastLines({ container: id }));
  const { tone, label } = containerState(container);
  const state = tone === 'busy' ? appText('crashed') : t(tone === 'ok' ? 'app.crashing' : label);
  const hasOutput = reason?.codedDetail?.code === 'runtime.with-last-output';
  const cause = lines && hasOutput && phase === 'backoff' ? (lastCrash ?? reason) : (reason ?? lastCrash);
  return (
    <Problem title={appText('failing', { name, host: hostName, state })}>
      {cause !== undefined && <p class="lines">{detailText(cause)}</p>}
      {lines && <pre title={appText('lastLines')}>{lines}</pre>}
      <p>
        <a href={linkTo(['containers', id, 'logs'])}>{appText('fullLog')}</a>
        {otherCount > 0 && ` · ${appText('othersFailing', { count: otherCount })}`}
      </p>
    </Problem>
  );
}

async function readLastLines(
  source: LogSource,
  query: LogQuery = {},
  isWanted: (container: string) => boolean = () => true,
): Promise<string> {
  const { blob } = await downloadLog(source, { ...query, tail: LOG_LINES }, (entry) =>
    entry.type === 'line' && isWanted(entry.container) ? rowPart(plain(entry.text)) : '',
  );
  // `tail` applies to each container separately.
  return (await blob.text())
    .split('\n')
    .filter((line) => line !== '')
    .slice(-LOG_LINES)
    .join('\n');
}
