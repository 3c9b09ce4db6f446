import type { ComponentChildren } from 'preact';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import type { RecentTraffic } from '../../../../protocol/schemas/traffic/traffic.ts';
import { deployStatusOf, isDeployedFromSource } from '../../../../protocol/stacks/stack-parts.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { formatImage } from '../../../format/image.ts';
import { linkTo } from '../../../store/link.ts';
import { homeText } from '../../../text/home-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { AppStatus, HealthStatus, readyText } from '../../../ui/health.tsx';
import { Icon, type IconName } from '../../../ui/icon.tsx';
import { Badge } from '../../../ui/status.tsx';
import { DatabaseStatus, databaseHref, engineOf } from '../../data/databases/display.tsx';
import { stackTones } from '../../stacks/deploys/display.ts';
import { canOpen } from '../../traffic/network/display.ts';
import { TrafficChart } from './traffic-chart.tsx';
import { stackSeverity, urlsOfStack, type Workload } from './workloads.ts';

/** Shows whether a stack serves and, beside that, how many of its apps are stopped, and how its last deploy ended unless it succeeded. */
export function StackStatus({ stack, isBadge }: { readonly stack: Stack; readonly isBadge?: boolean }) {
  const status = deployStatusOf(stack);
  const count = stack.apps.filter(
    (app) => app.health === 'stopped' && app.replicas > (app.finished ?? 0) && !isJob(app),
  ).length;
  return (
    <HealthStatus of={stack} isBadge={isBadge}>
      {count > 0 && stack.health !== 'stopped' && <span class="badge">{homeText('stoppedApps', { count })}</span>}
      {status !== 'succeeded' && <Badge tone={stackTones[status]}>{stackText(`status.${status}`)}</Badge>}
    </HealthStatus>
  );
}

/** Shows the first URL on one line, as a link if a browser can open it, and how many others there are. */
export function MainUrl({ urls: [url, ...others] }: { readonly urls: readonly string[] }) {
  if (url === undefined) return <span class="muted">{homeText('noUrl')}</span>;
  return (
    <span class="main-url">
      {canOpen({}, url) ? (
        <a class="truncate" href={url} title={url} target="_blank" rel="noreferrer">
          {url.replace(/^https?:\/\/|\/$/g, '')}
        </a>
      ) : (
        <span class="truncate">{url}</span>
      )}
      {others.length > 0 && (
        <span class="badge" title={others.join('\n')}>
          +{others.length}
        </span>
      )}
    </span>
  );
}

/** Shows the commit that a stack runs, or where else its files came from. */
export function StackSource({ stack }: { readonly stack: Stack }) {
  if (!isDeployedFromSource(stack)) return <span class="truncate muted">{stackText('noSource')}</span>;
  const { git, fork, deploy } = stack;
  const { commit, subject } = deploy ?? {};
  const other = git?.branch ?? (fork ? homeText('forkOf', { source: fork.source }) : stackText('compose'));
  if (commit === undefined) return <span class="truncate muted">{other}</span>;
  return (
    <span class="truncate" title={[git?.url, git?.branch, subject].filter(Boolean).join('\n')}>
      <code title={commit}>{commit.slice(0, 7)}</code> {subject ?? git?.branch}
    </span>
  );
}

interface CardContent {
  readonly icon: IconName;
  readonly href: string;
  readonly status: ComponentChildren;
  readonly address: ComponentChildren;
  readonly source: ComponentChildren;
  readonly summary: string;
  readonly changedAt: string;
}

function contentOf(workload: Workload): CardContent {
  const address = <MainUrl urls={workload.urls} />;
  if (workload.kind === 'stack') {
    const { stack } = workload;
    const count = stack.apps.length;
    return {
      icon: 'stacks',
      href: linkTo(['stacks', stack.name]),
      status: <StackStatus stack={stack} />,
      address,
      source: <StackSource stack={stack} />,
      summary: homeText(count === 1 ? 'app' : 'apps', { count }),
      changedAt: stack.deploy?.createdAt ?? stack.createdAt,
    };
  }
  if (workload.kind === 'app') {
    const { app, image } = workload;
    const versions = [...new Set(app.deployments.map(({ version }) => version))].join(', v');
    return {
      icon: 'apps',
      href: linkTo(['apps', app.stack, app.name]),
      status: <AppStatus of={app} />,
      address,
      source: (
        <span class="truncate" title={image}>
          {versions ? <code>v{versions}</code> : t('app.notDeployed')}{' '}
          {app.description ?? (image && formatImage(image))}
        </span>
      ),
      summary: isJob(app)
        ? homeText(app.cron ? 'cronJob' : 'job')
        : homeText('replicas', { ready: readyText(app), wanted: app.desiredReplicas }),
      changedAt: app.updatedAt,
    };
  }
  const { database } = workload;
  return {
    icon: 'volumes',
    href: databaseHref(database),
    status: <DatabaseStatus of={database} />,
    address: <span class="truncate muted mono">{`${database.host}:${database.port}`}</span>,
    source: <span class="truncate">{engineOf(database)}</span>,
    summary: homeText('database'),
    changedAt: database.createdAt,
  };
}

interface WorkloadCardProps {
  readonly workload: Workload;
  readonly traffic: RecentTraffic | undefined;
}

/** Shows a stack, an app or a database with its state, URL, source and traffic. */
export function WorkloadCard({ workload, traffic }: WorkloadCardProps) {
  const { icon, href, status, address, source, summary, changedAt } = contentOf(workload);
  return (
    <li class="card workload" aria-label={workload.name}>
      <header>
        <span class="icon-box">
          <Icon name={icon} size={18} />
        </span>
        <a class="card-link truncate" href={href} title={workload.name}>
          {workload.name}
        </a>
        {status}
        <div class="address">{address}</div>
      </header>
      <div class="source">{source}</div>
      {workload.kind === 'stack' && workload.previews.length > 0 && <Previews previews={workload.previews} />}
      <footer>
        <div>
          <div>{summary}</div>
          <Age at={changedAt} />
        </div>
        {traffic && <TrafficChart apps={workload.servingApps} traffic={traffic} />}
      </footer>
    </li>
  );
}

function Previews({ previews }: { readonly previews: readonly Stack[] }) {
  const failing = previews.filter((preview) => stackSeverity(preview) > 0).length;
  return (
    <details class="previews">
      <summary>
        {homeText(previews.length === 1 ? 'preview' : 'previews', { count: previews.length })}
        {failing > 0 && ` · ${homeText('failing', { count: failing })}`}
      </summary>
      <ul>
        {previews.map((preview) => (
          <li key={preview.name}>
            <a href={linkTo(['stacks', preview.name])}>#{preview.preview?.number}</a>
            <MainUrl urls={urlsOfStack(preview)} />
            <StackStatus stack={preview} />
          </li>
        ))}
      </ul>
    </details>
  );
}
