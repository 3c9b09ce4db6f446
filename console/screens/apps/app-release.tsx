import type { App } from '../../../protocol/schemas/app.ts';
import { formatImage } from '../../format/image.ts';
import { Age } from '../../ui/age.tsx';
import { ProvenanceLine } from '../builds/provenance-panel.tsx';
import { useCurrentVersions } from './use-app-data.ts';

/** Shows the image, commit and author of each deployed version. */
export function AppRelease({ app }: { readonly app: App }) {
  return (
    <>
      {useCurrentVersions(app).map(({ number, spec, resolvedImage, createdAt, createdBy }) => (
        <p key={number} class="app-release">
          <strong>v{number}</strong>
          <code title={resolvedImage}>{formatImage(spec.image)}</code>
          {resolvedImage !== undefined && <ProvenanceLine image={resolvedImage} />}
          <span class="muted">
            {createdBy} · <Age at={createdAt} />
          </span>
        </p>
      ))}
    </>
  );
}
