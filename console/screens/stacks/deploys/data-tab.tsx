import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { stackPageText as text } from '../../../text/stack-page-text.ts';
import { t } from '../../../text/text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Timeline } from '../../data/backups/timeline.tsx';
import { useLinks } from '../../data/databases/display.tsx';
import { StackDatabasesPanel } from '../../data/databases/links-panel.tsx';
import { useVolumes } from '../../storage/volumes/use-volumes.ts';
import { VolumeTable } from '../../storage/volumes/volume-table.tsx';

/** Shows where a stack keeps its data, and how that data is protected. */
export function DataTab({ stack: whole }: { readonly stack: Stack }) {
  const { name: stack, preview } = whole;
  const hasNoLinks = useLinks(stack).value?.length === 0;
  return (
    <>
      <ResourceView of={useVolumes({ stack })}>
        {(volumes) =>
          volumes.length > 0 ? (
            <Panel title={t('nav.volumes')} isFlush>
              <VolumeTable volumes={volumes} />
            </Panel>
          ) : (
            hasNoLinks && <p class="muted">{text('noData')}</p>
          )
        }
      </ResourceView>
      <StackDatabasesPanel stack={stack} isPreview={preview !== undefined} />
      {hasNoLinks && !preview && can('database.link') && (
        <p>
          <a class="button" href={linkTo(['new', 'database'], { for: stack })}>
            {text('linkDatabase')}
          </a>
        </p>
      )}
      <Timeline stack={stack} />
    </>
  );
}
