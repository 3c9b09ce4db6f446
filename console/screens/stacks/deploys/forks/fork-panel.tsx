import { useState } from 'preact/hooks';
import type { ForkLimit } from '../../../../../protocol/data/fork-limits.ts';
import type { ForkOrigin } from '../../../../../protocol/schemas/data/fork-origin.ts';
import { call } from '../../../../api/client.ts';
import { linkTo } from '../../../../store/link.ts';
import { forkText } from '../../../../text/fork-text.ts';
import { stackText } from '../../../../text/stack-text.ts';
import { t } from '../../../../text/text.ts';
import { Age } from '../../../../ui/age.tsx';
import { ActionDialog } from '../../../../ui/dialog.tsx';
import { Facts, Panel } from '../../../../ui/panel.tsx';
import { Badge } from '../../../../ui/status.tsx';
import { DialogButton } from '../../builds/dialog-button.tsx';
import { LimitFields } from './limit-fields.tsx';

interface Props {
  readonly name: string;
  readonly fork: ForkOrigin;
}

/** Says what a fork was copied from and which limits it has, and lets the user change those. */
export function ForkPanel({ name, fork }: Props) {
  const { source, deploy, dataAt, limits, withheldSecrets, emptyVolumes } = fork;
  const change = (
    <DialogButton permission="fork.set-limits" label={forkText('changeLimits')}>
      <LimitsDialog name={name} fork={fork} />
    </DialogButton>
  );
  return (
    <Panel title={forkText('forkOf', { source })} actions={change}>
      <Facts
        facts={[
          [
            forkText('source'),
            <a key="source" href={linkTo(['stacks', source])}>
              {source}
            </a>,
          ],
          [stackText('deployNumber'), `#${deploy}`],
          [forkText('dataAt'), <Age key="data" at={dataAt} />],
          [
            forkText('limits'),
            <span key="limits" class="labels">
              {limits.length === 0 && <Badge tone="warn">{forkText('noLimits')}</Badge>}
              {limits.map((limit) => (
                <Badge key={limit} tone="ok">
                  {forkText(`limit.${limit}`)}
                </Badge>
              ))}
            </span>,
          ],
          [forkText('withheld'), withheldSecrets.join(', ') || undefined],
          [forkText('notCopied'), emptyVolumes.join(', ') || undefined],
        ]}
      />
    </Panel>
  );
}

function LimitsDialog({ name, fork }: Props) {
  const [limits, setLimits] = useState<ForkLimit[]>(fork.limits);
  const body = {
    lift: fork.limits.filter((limit) => !limits.includes(limit)),
    apply: limits.filter((limit) => !fork.limits.includes(limit)),
  };
  return (
    <ActionDialog
      title={forkText('changeLimits')}
      action={t('action.save')}
      canSubmit={body.lift.length + body.apply.length > 0}
      onSubmit={() => call('setForkLimits', { params: { stack: name }, body })}
    >
      <LimitFields limits={limits} onChange={setLimits} />
    </ActionDialog>
  );
}
