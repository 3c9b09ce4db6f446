import { useState } from 'preact/hooks';
import type { Loss, LossFinding } from '../../../../protocol/schemas/fleet/whatif.ts';
import { call } from '../../../api/client.ts';
import { commandLink } from '../../../format/command-link.ts';
import { useAsync, useOnce } from '../../../store/resource.ts';
import { language, t } from '../../../text/text.ts';
import { whatIfText } from '../../../text/whatif-text.ts';
import { Icon } from '../../../ui/icon.tsx';
import { linkLabel, MessageText } from '../../../ui/message-text.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { Status } from '../../../ui/status.tsx';

/** Home accepts a result of this age, so that opening it rarely starts a computation. */
const CACHED_MS = 60_000;
const SHOWN_HOSTS = 5;
const SHOWN_FINDINGS = 10;
/** A finding is advice about a loss that has not happened, so none is red. */
const tones = { critical: 'warn', warning: 'idle', info: 'idle' } as const;

/** Links to what the remedy changes, or else to the app, volume or name that the finding is about. */
function RemedyLink({ finding: { kind, subject, command = '' } }: { readonly finding: LossFinding }) {
  const [, noun, name] = /^shoal (volume|host|db) \w+ (\S+)/.exec(command) ?? [];
  const ofSubject = kind === 'name' ? 'shoal route hosts' : `shoal ${kind === 'volume' ? kind : 'app'} show ${subject}`;
  const link = commandLink(command) ?? commandLink(`shoal ${noun} show ${name}`) ?? commandLink(ofSubject);
  return (
    link && (
      <a href={link.href} title={command}>
        {linkLabel(link)}
      </a>
    )
  );
}

function Findings({ loss: { subject, findings, omitted } }: { readonly loss: Loss }) {
  const more = omitted + Math.max(0, findings.length - SHOWN_FINDINGS);
  const byStack = [...Map.groupBy(findings.slice(0, SHOWN_FINDINGS), ({ stack }) => stack).values()];
  return (
    <ul class="findings">
      {byStack.flat().map((finding) => (
        <li key={finding.detail}>
          <Status tone={tones[finding.severity]}>{whatIfText(finding.severity)}</Status>
          <div>
            {byStack.some(([first]) => first === finding) && <strong>{finding.stack}</strong>}
            <div>
              <MessageText of={finding} />
            </div>
            <div class="muted">
              <MessageText of={finding.remedy} />
            </div>
            <RemedyLink finding={finding} />
          </div>
        </li>
      ))}
      {more > 0 && (
        <li class="muted">
          <span />
          <MessageText of={{ detail: whatIfText('more', { count: more, name: subject }) }} />
        </li>
      )}
    </ul>
  );
}

const Verdict = ({ loss: { subject: name, isSurvivable } }: { readonly loss: Loss }) => (
  <Status tone={isSurvivable ? 'ok' : 'idle'}>
    <span class="verdict">{whatIfText(isSurvivable ? 'hostSafe' : 'hostUnsafe', { name })}</span>
  </Status>
);

/** Shows what the loss of every single host would do. It is computed when the panel opens or the user asks, not on each change. */
export function WhatIfPanel() {
  const [checks, setChecks] = useState(0);
  const [isExpanded, setExpanded] = useState(false);
  const { value, problem } = useAsync(`${checks}`, async (signal) => ({
    checks,
    ...(await call('getWhatIf', { query: { maxAgeMs: checks === 0 ? CACHED_MS : 0 }, signal })),
  }));
  const isLoading = problem === undefined && value?.checks !== checks;
  const unsafe = value?.losses.filter(({ isSurvivable }) => !isSurvivable) ?? [];
  const affected = [...unsafe, ...(value?.losses.filter(({ isSurvivable }) => isSurvivable) ?? [])].filter(
    ({ findings }) => findings.length > 0,
  );
  const isSingle = value?.hostCount === 1;
  return (
    <Panel
      title={whatIfText('title')}
      actions={
        <button type="button" disabled={isLoading} onClick={() => setChecks(checks + 1)}>
          {isLoading ? t('state.loading') : whatIfText('check')}
        </button>
      }
    >
      {problem !== undefined && <ProblemBox problem={problem} />}
      {value !== undefined && (
        <div class="whatif">
          <strong>
            <Status tone={!isSingle && unsafe.length === 0 ? 'ok' : 'idle'}>
              {whatIfText(isSingle ? 'single' : unsafe.length === 0 ? 'safe' : 'unsafe', {
                count: unsafe.length,
                total: value.hostCount,
              })}
            </Status>
          </strong>
          {isSingle && <p class="muted">{whatIfText('singleHint')}</p>}
          {affected.slice(0, isExpanded ? undefined : SHOWN_HOSTS).map((loss) => (
            <details key={loss.subject}>
              <summary>
                <Verdict loss={loss} />
                <span class="muted small">
                  {whatIfText('findings', { count: loss.findings.length + loss.omitted })}
                </span>
                <Icon name="chevron" size={12} />
              </summary>
              <Findings loss={loss} />
            </details>
          ))}
          {!isExpanded && affected.length > SHOWN_HOSTS && (
            <button type="button" onClick={() => setExpanded(true)}>
              {whatIfText('moreHosts', { count: affected.length })}
            </button>
          )}
          {value.downHosts.length > 0 && (
            <p class="muted small">{whatIfText('down', { names: value.downHosts.join(', ') })}</p>
          )}
          {value.uncheckedNames.length > 0 && (
            <p class="muted small">{whatIfText('unchecked', { names: value.uncheckedNames.join(', ') })}</p>
          )}
          <p class="muted small">
            {whatIfText('checked', { time: new Date(value.computedAt).toLocaleTimeString(language.value) })}
          </p>
        </div>
      )}
    </Panel>
  );
}

/** Shows what the loss of one host would do, before it is drained. */
export function HostLoss({ host }: { readonly host: string }) {
  const { value, problem } = useOnce('getWhatIf', { query: { host } });
  const loss = value?.losses[0];
  if (loss === undefined)
    return <p class="muted">{problem === undefined ? t('state.loading') : <MessageText of={problem} />}</p>;
  return (
    <div class="whatif">
      <Verdict loss={loss} />
      <Findings loss={loss} />
      {loss.findings.length > 0 && <p class="muted small">{whatIfText('drainHint')}</p>}
    </div>
  );
}
