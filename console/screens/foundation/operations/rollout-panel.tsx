import type { RolloutAction } from '../../../../protocol/schemas/workloads/app.ts';
import type { RolloutView } from '../../../../protocol/schemas/workloads/rollout.ts';
import { newVersionPercent } from '../../../../protocol/workloads/rollout-phase.ts';
import { call } from '../../../api/client.ts';
import type { Tone } from '../../../format/tone.ts';
import { writeMatch } from '../../../format/traffic.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { Badge } from '../../../ui/status.tsx';
import { useVersionName } from '../../workloads/apps/use-app-data.ts';
import { type RolloutProps, TrafficDialog } from './traffic-dialog.tsx';

const tones: Readonly<Record<RolloutView['phase'], Tone>> = {
  rolling: 'busy',
  holding: 'warn',
  paused: 'warn',
  reverting: 'bad',
};

/** Shows a rollout's phase, progress and traffic, with buttons to control them. */
export function RolloutPanel(props: RolloutProps) {
  const { stack, app, cluster, operationId, rollout } = props;
  const { phase, from, to, strategy, batch, open, proven, paused, stopFirst, codedStopFirst, reverting } = rollout;
  const nameOfVersion = useVersionName({ stack, name: app }, [from.version, to]);
  const names = { from: nameOfVersion(from.version), to: nameOfVersion(to) };
  const actions: readonly RolloutAction[] =
    phase === 'holding'
      ? ['continue', 'abort']
      : phase === 'paused'
        ? ['resume', 'abort']
        : phase === 'rolling'
          ? ['pause', 'abort']
          : [];
  const ask = (action: RolloutAction): void => {
    openDialog(() => (
      <ActionDialog
        title={t(`rollout.${action}`)}
        action={t(`rollout.${action}`)}
        isDanger={action === 'abort'}
        onSubmit={() => call('actOnRollout', { params: { stack, app, action }, body: { cluster, operationId } })}
      >
        <p>{t(`rollout.${action}Description`, names)}</p>
      </ActionDialog>
    ));
  };
  return (
    <Panel
      title={t('rollout.title', names)}
      actions={
        <>
          <Badge tone={tones[phase]}>{t(`rollout.phase.${phase}`)}</Badge>
          {rollout.holdAt !== undefined && (
            <IfAllowed permission="app.rollout">
              <button type="button" onClick={() => openDialog(() => <TrafficDialog {...props} />)}>
                {t('traffic.change')}
              </button>
            </IfAllowed>
          )}
          {actions.map((action) => (
            <IfAllowed key={action} permission="app.rollout">
              <button
                type="button"
                class={action === 'abort' ? 'danger' : action === 'pause' ? undefined : 'primary'}
                onClick={() => ask(action)}
              >
                {t(`rollout.${action}`)}
              </button>
            </IfAllowed>
          ))}
        </>
      }
    >
      <div class="column rollout-notes">
        {reverting !== undefined && <ProblemBox problem={reverting} />}
        {paused !== undefined && (
          <p class="note">
            <MessageText of={paused} />
          </p>
        )}
        {stopFirst !== undefined && (
          <p class="note">
            <MessageText of={{ detail: stopFirst, codedDetail: codedStopFirst }} />
          </p>
        )}
      </div>
      <Facts
        facts={[
          [t('rollout.strategy'), t(`rollout.strategy.${strategy}`)],
          [t('rollout.batch'), batch],
          [t('rollout.open'), open],
          [t('rollout.proven'), proven],
          ...trafficFacts(rollout, names.to),
        ]}
      />
    </Panel>
  );
}

function trafficFacts(rollout: RolloutView, to: string): readonly (readonly [string, string])[] {
  const percent = newVersionPercent(rollout);
  const matches = (['header', 'cookie'] as const)
    .filter((kind) => rollout.traffic?.[kind] !== undefined)
    .map((kind) => [t(`traffic.${kind}`), writeMatch(rollout.traffic?.[kind])] as const);
  const share = percent === undefined ? t('traffic.equal') : `${percent}%`;
  return [[t('traffic.title', { to }), share], ...matches];
}
