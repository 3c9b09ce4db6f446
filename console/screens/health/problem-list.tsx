import { useState } from 'preact/hooks';
import { commandOf } from '../../../protocol/health/actions.ts';
import { bySeverity, needsAttention } from '../../../protocol/health/problem-kinds.ts';
import type { HealthProblem } from '../../../protocol/schemas/health/health-problem.ts';
import { actionLink } from '../../format/action-link.ts';
import type { Tone } from '../../format/tone.ts';
import { linkTo } from '../../store/link.ts';
import { useProblems } from '../../store/lists.ts';
import { route } from '../../store/router.ts';
import { t } from '../../text/text.ts';
import { Age } from '../../ui/age.tsx';
import { Copyable } from '../../ui/copy-button.tsx';
import { linkLabel, MessageText } from '../../ui/message-text.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Status } from '../../ui/status.tsx';

const PROBLEMS_SHOWN = 3;
const EFFECTS_SHOWN = 5;

/** Where a problem is solved, by the first word of its kind, unless it is about an app or a stack. */
const screens: Readonly<Record<string, string>> = {
  backup: '#/settings?tab=backups',
  certificate: '#/network?tab=certificates',
  dns: '#/settings?tab=domains',
  floating: '#/settings?tab=floating',
  image: '#/images',
  notification: '#/settings?tab=notifications',
  pool: '#/hosts?tab=pools',
  route: '#/network',
};

function linkOf({ kind, subject, stack, app, hostId, operationId }: HealthProblem): string {
  const [topic = ''] = kind.split('.');
  if (operationId) return linkTo(['operations', operationId]);
  if (stack && app) return linkTo(['apps', stack, app]);
  if (['volume', 'standby'].includes(topic) && subject !== stack) return linkTo(['volumes', ...subject.split('/')]);
  if (stack && topic === 'update') return linkTo(['stacks', stack, 'updates']);
  if (stack) return linkTo(['stacks', stack, ...(['backup', 'drill', 'volume'].includes(topic) ? ['data'] : [])]);
  return screens[topic] ?? linkTo(hostId ? ['hosts', hostId] : ['events']);
}

const toneOfProblem = (problem: HealthProblem): Tone =>
  needsAttention(problem) ? (problem.severity === 'critical' ? 'bad' : 'warn') : 'idle';

function ProblemItem({ problem }: { readonly problem: HealthProblem }) {
  const { subject, severity, since, evidence, effects, outcome, advice, lastResort, silencedUntil } = problem;
  const [limit, setLimit] = useState(EFFECTS_SHOWN);
  return (
    <li>
      <div class="operation">
        <a href={linkOf(problem)}>{subject}</a>
        <Age at={since} />
      </div>
      <Status tone={toneOfProblem(problem)}>{t(silencedUntil ? 'overview.silenced' : `overview.${severity}`)}</Status>
      <div class="explanation column-tight">
        <span>
          <MessageText of={problem} />
        </span>
        {evidence && (
          <pre>
            <MessageText of={evidence} />
          </pre>
        )}
        {effects.slice(0, limit).map((effect) => (
          <span key={effect.id} class="effect">
            <MessageText of={effect} />
          </span>
        ))}
        <More count={effects.length - limit} onClick={() => setLimit(effects.length)} />
        {outcome && <MessageText of={outcome} />}
        {advice && <MessageText of={advice} />}
        <NextSteps problem={problem} />
        {lastResort && <LastResort step={lastResort} />}
      </div>
    </li>
  );
}

/** Offers the screen that helps with a problem, or its command if only a terminal can run it. */
function NextSteps({ problem: { next, stack, app } }: { readonly problem: HealthProblem }) {
  const link = actionLink(next);
  const logs = app && actionLink({ operation: 'readAppLogs', params: { stack, app } });
  // The page of a stack, an app or a host needs no link to itself.
  const links = [link, logs && logs.href !== link?.href ? logs : undefined].filter(
    (each) => each?.href !== linkTo(route.value.parts),
  );
  return (
    <div class="row">
      {links.map(
        (each) =>
          each && (
            <a key={each.href} class="button compact" href={each.href}>
              {linkLabel(each)}
            </a>
          ),
      )}
      {link === undefined && (
        <>
          <span class="muted">{t('overview.next')}</span>
          <Copyable value={commandOf(next)} name={commandOf(next)} />
        </>
      )}
    </div>
  );
}

/** A step that can lose data is a plain link, after the sentence that says what it discards. */
function LastResort({ step }: { readonly step: NonNullable<HealthProblem['lastResort']> }) {
  const link = actionLink(step.action);
  return (
    <span class="muted">
      <MessageText of={step} />:{' '}
      {link ? <a href={link.href}>{linkLabel(link)}</a> : <code>{commandOf(step.action)}</code>}
    </span>
  );
}

/** An e-mail links to a problem with `#/?problem=ID`, which then comes first. */
const isLinked = (problem: HealthProblem): boolean =>
  [problem, ...problem.effects].some(({ id }) => id === route.value.query.get('problem'));

const More = ({ count, onClick }: { readonly count: number; readonly onClick: () => void }) =>
  count > 0 && (
    <button type="button" class="compact" onClick={onClick}>
      {t('overview.more', { count })}
    </button>
  );

/** Shows problems with their evidence, effects and next step. */
export function ProblemList({ problems }: { readonly problems: readonly HealthProblem[] }) {
  const [limit, setLimit] = useState(PROBLEMS_SHOWN);
  const more = <More count={problems.length - limit} onClick={() => setLimit(problems.length)} />;
  return (
    <Panel title={t('overview.attention')} isFlush actions={more}>
      {problems.length === 0 && (
        <p class="all-clear">
          <Status tone="ok">{t('overview.noIssues')}</Status>
        </p>
      )}
      <ul class="item-list">
        {problems
          .toSorted((a, b) => Number(needsAttention(b)) - Number(needsAttention(a)) || bySeverity(a, b))
          .sort((a, b) => Number(isLinked(b)) - Number(isLinked(a)))
          .slice(0, limit)
          .map((problem) => (
            <ProblemItem key={problem.id} problem={problem} />
          ))}
      </ul>
    </Panel>
  );
}

/** Shows the problems of a stack, an app or a host on its page, if it has any. */
export function ProblemsOf(query: Partial<Record<'stack' | 'app' | 'host', string>>) {
  const { value = [] } = useProblems(query);
  return (
    value.length > 0 && (
      <div class="page-problems">
        <ProblemList problems={value} />
      </div>
    )
  );
}
