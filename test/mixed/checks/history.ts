import type { Deploy } from '../../../protocol/schemas/stacks/deploy.ts';
import type { Stack } from '../../../protocol/schemas/stacks/stack.ts';
import type { Doubt, Run } from '../run.ts';

/** Returns the first doubt about the history of any stack. The judge gets the deploys oldest first. */
async function judgeEach(run: Run, judge: (stack: Stack, deploys: Deploy[]) => Promise<Doubt | undefined>) {
  const admin = run.admin();
  for (const { name } of await admin.list('listStacks')) {
    const stack = await admin.get('getStack', { params: { stack: name } });
    const doubt = stack && (await judge(stack, stack.deploys?.toReversed() ?? []));
    if (doubt) return { ...doubt, detail: `${name}: ${doubt.detail}` };
  }
  return undefined;
}

/** After a rollback, only a user or another commit brings back the commit that it has replaced. */
export const rollbacksHold = (run: Run) =>
  judgeEach(run, async (_stack, deploys) => {
    for (const [index, rollback] of deploys.entries()) {
      const { commit } = deploys.find(({ undoneBy }) => undoneBy === rollback.number) ?? {};
      if (commit === undefined || commit === rollback.commit) continue;
      const next = deploys
        .slice(index + 1)
        .find((each) => each.commit !== rollback.commit && each.state !== 'superseded');
      if (next?.commit === commit && (next.cause === 'push' || next.cause === 'settings'))
        return { kind: next.cause, detail: `deploy ${next.number} has undone rollback ${rollback.number}` };
    }
    return undefined;
  });

/** Each number is given once, each deploy has the result of its operation, and Shoal rolls back only one that has failed. */
export const historyIsTrue = (run: Run) =>
  judgeEach(run, async (stack, deploys) => {
    const { deploy: current, status } = stack;
    for (const [index, { number, id, state, rollbackTo, cause, previous }] of deploys.entries()) {
      const detail = `deploy ${number} is ${state}`;
      if (number <= (deploys[index - 1]?.number ?? 0) || deploys.findIndex((each) => each.id === id) !== index)
        return { kind: 'listed twice', detail };
      const operation = await run.admin().get('getOperation', { params: { operation: id } });
      if (state === 'succeeded' && operation && operation.state !== 'succeeded' && !run.mesh.wasSplitSince(0))
        return { kind: 'other result', detail: `${detail}, and its operation is ${operation.state}` };
      if (state === 'deploying' && operation?.state !== 'running') return { kind: 'never ends', detail };
      const undone = deploys.find((each) => each.number === previous);
      if (cause === 'automatic-rollback' && undone && (undone.state !== 'failed' || undone.rollbackTo !== undefined))
        return { kind: 'needless rollback', detail: `deploy ${number} went to ${rollbackTo}` };
    }
    if (current?.state === 'failed' && status === 'deployed')
      return { kind: 'failure not shown', detail: `deploy ${current.number} has failed` };
    return forgottenFirstDeploy(run, stack, deploys);
  });

/** A stack whose first deploy has failed keeps the files of that deploy. A preview gets them from its parent again. */
async function forgottenFirstDeploy(run: Run, stack: Stack, deploys: readonly Deploy[]): Promise<Doubt | undefined> {
  const { number, state, operationId } = deploys.at(-1) ?? {};
  if (state !== 'failed' || operationId === undefined || stack.hasSource || stack.deploy || stack.preview)
    return undefined;
  const operation = await run.admin().get('getOperation', { params: { operation: operationId } });
  if (operation?.kind !== 'stack-deploy' || run.mesh.wasSplitSince(0)) return undefined;
  return { kind: 'first deploy forgotten', detail: `${stack.name} has no source after deploy ${number}` };
}
