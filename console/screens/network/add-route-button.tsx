import type { AppName } from '../../store/lists.ts';
import { t } from '../../text/text.ts';
import { openDialog } from '../../ui/dialog.tsx';
import { IfAllowed } from '../../ui/if-allowed.tsx';
import { lazy } from '../../ui/lazy.tsx';

export const LazyRouteDialog = lazy(async () => (await import('./route-dialog.tsx')).RouteDialog);

/** Opens the dialog for a new route. Without `app`, the dialog asks for the app. */
export const AddRouteButton = ({ app }: { readonly app?: AppName }) => (
  <IfAllowed permission="route.put">
    <button type="button" onClick={() => openDialog(() => <LazyRouteDialog app={app} />)}>
      {t('route.add')}
    </button>
  </IfAllowed>
);
