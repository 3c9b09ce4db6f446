import { t } from '../../../text/text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { lazy } from '../../../ui/lazy.tsx';

export const LazyRouteDialog = lazy(async () => (await import('./route-dialog.tsx')).RouteDialog);

/** Opens the dialog for a new route. The dialog asks for the part of the app's name that is not given. */
export const AddRouteButton = (scope: { readonly stack?: string; readonly app?: string | undefined }) => (
  <IfAllowed permission="route.put">
    <button type="button" onClick={() => openDialog(() => <LazyRouteDialog {...scope} />)}>
      {t('route.add')}
    </button>
  </IfAllowed>
);
