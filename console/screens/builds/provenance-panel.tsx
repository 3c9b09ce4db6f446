import { useItem } from '../../store/resource.ts';
import { buildText } from '../../text/build-text.ts';
import { t } from '../../text/text.ts';
import { Facts, Panel } from '../../ui/panel.tsx';
import { BuildCommit, buildLink, buildTitle, useBuilds } from './build-table.tsx';

interface ProvenanceProps {
  /** `REPOSITORY@DIGEST`. */
  readonly image: string;
  /** Shows the commit from the image's annotations if no build of it is kept. */
  readonly hasCommitFallback?: boolean;
}

/** Shows the commit and the build that produced an image, if they are known. */
export function ProvenancePanel({ image, hasCommitFallback }: ProvenanceProps) {
  const [repository = '', digest = ''] = image.split('@');
  const { value: builds } = useBuilds({ repository });
  const build = builds?.find(({ result }) => result?.digest === digest);
  if (build === undefined)
    return builds && hasCommitFallback ? <ImageCommit repository={repository} reference={digest} /> : null;
  return (
    <Panel title={buildText('source')}>
      <Facts
        facts={[
          [t('images.commit'), <BuildCommit key="commit" build={build} />],
          [
            buildText('build'),
            <a key="build" href={buildLink(build)}>
              {buildTitle(build)}
            </a>,
          ],
        ]}
      />
    </Panel>
  );
}

function ImageCommit(params: { readonly repository: string; readonly reference: string }) {
  const revision = useItem('getImage', { params }).value?.revision;
  if (revision === undefined) return null;
  return (
    <Panel title={buildText('source')}>
      <Facts facts={[[t('images.commit'), <code key="commit">{revision}</code>]]} />
    </Panel>
  );
}
