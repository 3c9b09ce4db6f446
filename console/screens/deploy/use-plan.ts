import { useEffect, useState } from 'preact/hooks';
import type { ApiBody } from '../../../protocol/api-client.ts';
import type { Problem } from '../../../protocol/schemas/common.ts';
import type { DeploymentPlan } from '../../../protocol/schemas/plan.ts';
import { call } from '../../api/client.ts';
import { problemOf } from '../../api/problem.ts';

/** The debounce delay of the plan request. */
const PAUSE_MS = 300;

/** The result of a deployment's dry run. */
export interface PlanResult {
  /** The latest plan. While `isStale` is set, it belongs to an earlier request. */
  readonly plan: DeploymentPlan | undefined;
  readonly isStale: boolean;
  /** The reason why the API would reject the current request. */
  readonly problem: Problem | undefined;
}

interface PlanResponse {
  readonly requestKey: string;
  readonly plan?: DeploymentPlan | undefined;
  readonly problem?: Problem;
}

/** Requests the plan shortly after the body last changed. Responses to earlier requests are discarded. */
export function usePlan(
  app: { readonly group: string; readonly app: string },
  body: ApiBody<'planDeployment'> | undefined,
  withGroup = false,
): PlanResult {
  const [response, setResponse] = useState<PlanResponse>();
  const requestKey = body === undefined ? undefined : JSON.stringify({ app, body, withGroup });
  useEffect(() => {
    if (requestKey === undefined) return;
    const controller = new AbortController();
    const timer = setTimeout(() => {
      call('planDeployment', {
        params: app,
        query: { withGroup: withGroup || undefined },
        body,
        signal: controller.signal,
      })
        .then((plan) => controller.signal.aborted || setResponse({ requestKey, plan }))
        .catch((error: unknown) => controller.signal.aborted || setResponse({ requestKey, problem: problemOf(error) }));
    }, PAUSE_MS);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [requestKey]);
  const isStale = response?.requestKey !== requestKey;
  return { plan: response?.plan, isStale, problem: isStale ? undefined : response?.problem };
}
