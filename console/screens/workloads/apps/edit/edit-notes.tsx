import { linkTo } from '../../../../store/link.ts';
import { setQuery } from '../../../../store/router.ts';
import { editText } from '../../../../text/edit-text.ts';
import { t } from '../../../../text/text.ts';
import { useIsFromSource } from '../use-app-data.ts';
import type { AppEditor } from './use-app-edits.ts';

/** Says that the edit of an app from a stack's source is an override, and links to the stack's own source. */
export function OverrideNote({
  editor: { app },
  tab,
}: {
  readonly editor: AppEditor;
  readonly tab: 'source' | 'variables';
}) {
  const { stack } = app;
  if (!useIsFromSource(app)) return null;
  return (
    <p class="note wrap">
      {editText('override', { stack })} <a href={linkTo(['stacks', stack, tab])}>{editText('editStack')}</a>
    </p>
  );
}

/** Selects the cluster whose version is shown. One deploy changes one cluster, so pending changes fix the choice. */
export function ClusterChoice({ editor: { app, edits, count } }: { readonly editor: AppEditor }) {
  if (app.deployments.length < 2) return null;
  return (
    <div class="row">
      <span class="label">{t('cluster.one')}</span>
      <div class="segments">
        {app.deployments.map(({ cluster }) => (
          <button
            key={cluster}
            type="button"
            aria-pressed={cluster === edits.cluster}
            disabled={count > 0}
            onClick={() => setQuery({ cluster })}
          >
            {cluster}
          </button>
        ))}
      </div>
    </div>
  );
}
