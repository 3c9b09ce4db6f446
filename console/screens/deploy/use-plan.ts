import { useEffect, useState } from 'preact/hooks';
import type { ApiBody } from '../../../protocol/api-client.ts';
import type { Problem } from '../../../protocol/schemas/common.ts';
import type { DeploymentPlan } from '../../../protocol/schemas/plan.ts';
import { call } from '../../api/client.ts';
import { problemOf } from '../../api/problem.ts';

/** The debounce delay of the plan request. */
const PAUSE_MS = 300;

/** The result of a deployment's dry run. */
export interface Planned {
  /** The latest plan. While `isStale` is set, it belongs to an earlier request. */
  readonly plan: DeploymentPlan | undefined;
  readonly isOld: boolean;
  /** The reason why the API would reject the current request. */
  readonly problem: Problem | undefined;
}

interface Answer {
  readonly question: string;
  readonly plan?: DeploymentPlan | undefined;
  readonly problem?: Problem;
}

/** Requests the plan shortly after the body last changed. Responses to earlier requests are discarded. */
export function usePlan(
  app: { readonly group: string; readonly app: string },
  body: ApiBody<'planDeployment'> | undefined,
  withGroup = false,
): Planned {
  const [answer, setAnswer] = useState<Answer>();
  const question = body === undefined ? undefined : JSON.stringify({ app, body, withGroup });
  useEffect(() => {
    if (question === undefined) return;
    const over = new AbortController();
    const timer = setTimeout(() => {
      call('planDeployment', { params: app, query: { withGroup: withGroup || undefined }, body, signal: over.signal })
        .then((plan) => over.signal.aborted || setAnswer({ question, plan }))
        .catch((error: unknown) => over.signal.aborted || setAnswer({ question, problem: problemOf(error) }));
    }, PAUSE_MS);
    return () => {
      clearTimeout(timer);
      over.abort();
    };
  }, [question]);
  const isOld = answer?.question !== question;
  return { plan: answer?.plan, isOld, problem: isOld ? undefined : answer?.problem };
}
