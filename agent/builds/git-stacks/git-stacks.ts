import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { gitStackRecords, readPushState } from '../../stacks/git-records.ts';
import { ownedNow } from '../core/rights.ts';
import type { GitStacksApi } from './api.ts';
import { mergeSettings } from './core/connections.ts';
import type { GitStacksDeps } from './deps.ts';
import { connectedStack, findHead } from './repository.ts';

const unplanned = () => Promise.reject(new ShoalError('not-ready', msg('catalog.not-synced')));

/** Answers the requests about a stack's repository, on any member. */
export const createGitStacks = (deps: GitStacksDeps): GitStacksApi['gitStacks'] => ({
  get(group) {
    const stack = connectedStack(deps.records, group);
    const { head, problem, pushes } = readPushState(deps.records, stack);
    const { settings, allowed } = stack;
    return { name: group, settings, allowed, pushes, ...(head && { head }), ...(problem && { problem }) };
  },

  async connectCommands(group, { variables: _v, routes: _r, profiles: _p, deploy = true, ...changes }, { signal }) {
    const settings = mergeSettings(group, deps.records.get(gitStackRecords.key(group))?.settings, changes);
    const head = deploy && (await findHead(deps, { ...ownedNow(deps.records, group), settings, allowed: [] }, signal));
    return [{ kind: 'git-stack.put', group, settings, ...(head && { head }) }];
  },
  plan: unplanned,
  planPush: unplanned,
});
