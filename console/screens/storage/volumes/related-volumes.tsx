import type { ApiQuery } from '../../../../protocol/api-client.ts';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import type { AppName } from '../../../store/lists.ts';
import { detailText, t } from '../../../text/text.ts';
import { Icon } from '../../../ui/icon.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { stillRespondsWarning } from './still-responds-warning.ts';
import { useVolumes, volumeName } from './use-volumes.ts';
import { VolumeTable, volumeLink } from './volume-table.tsx';

interface Props {
  readonly of: ApiQuery<'listVolumes'>;
}

/** Explains why a volume cannot be used. */
export function VolumeProblem({ volume }: { readonly volume: Volume }) {
  const { status } = volume;
  if (status !== 'missing' && status !== 'unreachable') return null;
  return (
    <div class="problem" role="alert">
      <Icon name="warning" />
      <div class="grow">
        <strong>{volumeLink(volume)}</strong>
        <p class="lines">{detailText(volume) ? <MessageText of={volume} /> : t(`volume.status.${status}`)}</p>
      </div>
    </div>
  );
}

/** Lists the volumes of an app or a host, if it has any. */
export function VolumesPanel({ of }: Props) {
  const { value: volumes = [] } = useVolumes(of);
  if (volumes.length === 0) return null;
  return (
    <Panel title={t('nav.volumes')} isFlush>
      <VolumeTable volumes={volumes} />
    </Panel>
  );
}

/** Lists the volumes that were created for the `VOLUME` paths of an app's image. */
export function ImageVolumesPanel({ stack, app }: AppName) {
  const { value: all = [] } = useVolumes({ stack, app });
  const volumes = all.filter(({ image }) => image?.app === app);
  if (volumes.length === 0) return null;
  const paths = [...new Set(volumes.map(({ image }) => image?.path))].join(', ');
  return (
    <Panel title={t('nav.volumes')} isFlush>
      <p class="panel-body wrap">{t('volume.fromImage', { paths })}</p>
      <VolumeTable volumes={volumes} />
    </Panel>
  );
}

/** Names the volumes that are lost if a host is removed. */
export function LostVolumes({ host }: { readonly host: string }) {
  const { value: volumes = [] } = useVolumes({ host });
  if (volumes.length === 0) return null;
  return (
    <p class="wrap">
      <strong>
        {t('volume.lostWithHost', { names: volumes.map(volumeName).join(', ') }) + stillRespondsWarning(volumes[0])}
      </strong>
    </p>
  );
}
