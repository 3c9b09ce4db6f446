import { useEffect, useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { call } from '../../../api/client.ts';
import { problemOf } from '../../../api/problem.ts';
import { endSession } from '../../../api/sign-in.ts';
import { SignInForm, useAttempt } from '../../../shell/sign-in-form.tsx';
import { useOnce } from '../../../store/resource.ts';
import { route } from '../../../store/router.ts';
import { routeText } from '../../../text/route-text.ts';

const VISITS_KEY = 'shoal-route-sign-ins';
/** A site that sends the browser back after this many sign-ins within the window does not accept them. */
const VISITS_MAX = 3;
const WINDOW_MS = 60_000;

type Visit = { readonly host: string; readonly atMs: number };

const recentVisits = (): Visit[] =>
  JSON.parse(sessionStorage.getItem(VISITS_KEY) ?? '[]').filter(
    ({ atMs }: Visit) => Math.abs(Date.now() - atMs) < WINDOW_MS,
  );

/** The API hides the apps of other teams, so it says "not found" to most users outside the team. */
const isOutsider = ({ code, codedDetail }: Problem): boolean =>
  code === 'forbidden' || (code === 'not-found' && codedDetail?.code !== 'policies.no-sign-in');

/** The page `#/route-sign-in/STACK/APP/ROUTE?host=&nonce=&path=`, which sends a signed-in user back to a route that is only for its team. */
export function RouteSignIn({ host }: { readonly host: string }) {
  const { parts, query } = route.value;
  const [, stack = '', app = '', id = ''] = parts;
  const { value: me } = useOnce('getMe', {});
  const [obstacle, setObstacle] = useState<'loop' | 'outsider'>();
  const attempt = useAttempt();
  const proceed = async (): Promise<void> => {
    setObstacle(undefined);
    const body = { host, nonce: query.get('nonce') ?? '', path: query.get('path') || '/' };
    try {
      const { url } = await call('signInToRoute', { params: { stack, app, route: id }, body });
      sessionStorage.setItem(VISITS_KEY, JSON.stringify([...recentVisits(), { host, atMs: Date.now() }]));
      // Anyone can write the query of this page. Only the API knows whether the route serves the name.
      location.replace(url);
    } catch (error) {
      if (!isOutsider(problemOf(error))) throw error;
      setObstacle('outsider');
    }
  };
  useEffect(() => {
    if (recentVisits().filter((visit) => visit.host === host).length >= VISITS_MAX) setObstacle('loop');
    else attempt.run(proceed);
  }, []);
  const hasStopped = obstacle !== undefined || attempt.problem !== undefined;
  return (
    <SignInForm
      title={routeText(obstacle ? `signIn.${obstacle}` : 'signIn.title', { host })}
      action={routeText(obstacle === 'outsider' ? 'signIn.switch' : hasStopped ? 'signIn.retry' : 'signIn.continue')}
      attempt={attempt}
      canSubmit
      onSubmit={async () => (obstacle === 'outsider' ? endSession() : proceed())}
      footer={
        hasStopped && (
          <a class="button quiet" href="#/">
            {routeText('signIn.console')}
          </a>
        )
      }
    >
      {me !== undefined && <p class="muted wrap">{routeText('signIn.user', { user: me.id })}</p>}
      {obstacle !== undefined && (
        <p class="note wrap" role="alert">
          {routeText(`signIn.${obstacle}Description`, { host })}
        </p>
      )}
    </SignInForm>
  );
}
