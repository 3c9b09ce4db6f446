import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { formatImage } from '../../../format/image.ts';
import { Age } from '../../../ui/age.tsx';
import { ProvenanceLine } from '../../stacks/builds/provenance-panel.tsx';
import { useCurrentVersions } from './use-app-data.ts';

/** Shows the commit or the image of each deployed version. */
export function DeployedVersions({ app }: { readonly app: App }) {
  return (
    <>
      {useCurrentVersions(app).map(({ number, spec, resolvedImage, createdAt, createdBy }) => (
        <p key={number} class="deployed-version">
          {resolvedImage === undefined ? (
            <code>{formatImage(spec.image)}</code>
          ) : (
            <ProvenanceLine image={resolvedImage}>
              <code title={resolvedImage}>{formatImage(spec.image)}</code>
            </ProvenanceLine>
          )}
          <span title={createdBy}>
            v{number} · <Age at={createdAt} />
          </span>
        </p>
      ))}
    </>
  );
}
