import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { isDeployedFromSource } from '../../../../protocol/stacks/stack-parts.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { useStacks } from '../../../store/lists.ts';
import { can } from '../../../store/permissions.ts';
import { domainText } from '../../../text/domain-text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { reviewSource } from '../../stacks/deploys/review.ts';
import { ReviewDialog } from '../../stacks/deploys/review-dialog.tsx';
import { useSource } from '../../stacks/deploys/source/use-stack-edits.ts';

/**
 * Offers to put a domain into the source of a template's stack. The app is told only the URL that the source has, and many apps
 * redirect to it.
 */
export function TemplateUrlNote({ route }: { readonly route: Route }) {
  const stack = useStacks().value?.find(({ name }) => name === route.stack);
  const hasOwnFiles = stack !== undefined && isDeployedFromSource(stack) && stack.git === undefined;
  const isSite = route.protocol === 'http' && route.host?.startsWith('*') === false && route.path === undefined;
  return hasOwnFiles && isSite && can('stack.deploy') ? <Note route={route} /> : null;
}

function Note({ route }: { readonly route: Route }) {
  const { stack, app, targetPort } = route;
  const { template, routes } = useSource(stack).value ?? {};
  const isAutomatic = routes?.includes(`${app}=${targetPort}`);
  if (!isAutomatic || !template?.variables.some(({ kind }) => kind === 'url')) return null;
  const load = () => reviewSource(stack, { compose: { routes: [`${app}=${formatRoute(route)}`] } });
  const title = domainText('useAsUrl');
  return (
    <div class="note tone-warn">
      <p class="grow">{domainText('hasOldUrl', { app })}</p>
      <button type="button" onClick={() => openDialog(() => <ReviewDialog title={title} load={load} />)}>
        {title}
      </button>
    </div>
  );
}
