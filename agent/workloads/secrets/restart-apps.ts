import { ShoalError } from '../../../protocol/errors.ts';
import { problemOfError } from '../../../protocol/foundation/problem.ts';
import { limits } from '../../../protocol/limits.ts';
import type { Secret, SecretRestart } from '../../../protocol/schemas/workloads/secret.ts';
import { isJob } from '../../../protocol/workloads/run-state.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import type { SecretsPlatform } from './api.ts';

const COMMANDS_AT_ONCE = 8;

/**
 * Starts a rolling restart of every deployment that runs with a secret. One refusal does not stop the others. Jobs are left out,
 * because each run reads the current value.
 */
export function restartApps(
  platform: SecretsPlatform,
  { stack, apps }: Pick<Secret, 'stack' | 'apps'>,
  actor: Actor,
): Promise<SecretRestart[]> {
  const targets = apps.flatMap((name) => {
    const app = platform.app(stack, name)?.item;
    if (app === undefined || isJob(app)) return [];
    return app.deployments.map(({ cluster }) => ({ app: name, cluster }));
  });
  const signal = deadlineAfter(limits.apiCommandMs);
  const restart = async (target: SecretRestart): Promise<SecretRestart> => {
    try {
      const { operationId } = await platform.run({ kind: 'app.restart', stack, ...target }, { actor, signal });
      return operationId === undefined ? target : { ...target, operationId };
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      return { ...target, problem: problemOfError(error) };
    }
  };
  const limiter = new Limiter(COMMANDS_AT_ONCE);
  return Promise.all(targets.map((target) => limiter.run(() => restart(target))));
}
