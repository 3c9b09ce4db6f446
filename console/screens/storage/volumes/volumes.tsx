import { volumePlugins } from '../../../../protocol/schemas/storage/volume-plugin.ts';
import { SectionHead } from '../../../shell/section-head.tsx';
import { can } from '../../../store/permissions.ts';
import { t } from '../../../text/text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { ResourcePanel } from '../../foundation/resources/resource-panel.tsx';
import { CreateDialog } from './create-dialog.tsx';
import { useVolumePlugins, useVolumes } from './use-volumes.ts';
import { VolumeTable } from './volume-table.tsx';

/** Lists the volumes of all stacks. */
export function VolumesScreen() {
  const result = useVolumes();
  return (
    <>
      <SectionHead
        actions={
          <IfAllowed permission="volume.create">
            <button type="button" class="primary" onClick={() => openDialog(CreateDialog)}>
              {t('volume.create')}
            </button>
          </IfAllowed>
        }
      />
      <ResourceView of={result}>
        {(volumes) => (
          <div class="column">
            <Panel title={t('volume.all')} isFlush>
              {volumes.length === 0 ? (
                <Empty icon="volumes" title={t('volume.none')}>
                  {t('volume.noneDescription')}
                </Empty>
              ) : (
                <VolumeTable volumes={volumes} />
              )}
            </Panel>
            <PluginsPanel />
          </div>
        )}
      </ResourceView>
    </>
  );
}

function PluginsPanel() {
  const { value: plugins = [] } = useVolumePlugins();
  return plugins.length > 0 || can('volume-plugin.put') ? (
    <ResourcePanel kind={volumePlugins} badge={<FeatureLabel of="volume-plugins" />} />
  ) : null;
}
