import type { PlanContext } from '../../../workloads/apps/api.ts';
import type { StacksDeps } from '../deps.ts';
import { resolveDocument } from '../resolve-document.ts';
import { invalid } from './check-plan.ts';
import { deployCommand } from './deploy-command.ts';
import { describeDeploy } from './describe-deploy.ts';
import { draftDeploy } from './draft-deploy.ts';
import { loadDeploy } from './load-deploy.ts';
import type {
  DeployOrigin,
  DraftedDeploy,
  InvalidDeploy,
  LoadedDeploy,
  PlannedDeploy,
  ResolvedDeploy,
} from './stages.ts';

// Dry runs, deploys, pushes, rollbacks and retries are all planned here, in five stages: load, resolve, draft, describe and command.
//
// - A client sends files or a document, never a plan. The deploy that follows a dry run is planned again from the start.
// - One call loads and resolves once. `describe` and `command` share one draft, so a caller deploys what it has reviewed.
// - Only `command` changes anything: it stores the mounted directories that the deploy will copy.

/** Plans the deploy of a stack on the member that received the request. @throws ShoalError if the request is invalid */
export async function planDeploy(
  deps: StacksDeps,
  stack: string,
  origin: DeployOrigin,
  context: PlanContext,
): Promise<PlannedDeploy> {
  const loaded = await loadDeploy(deps, stack, origin, context);
  const resolved = loaded.isResolved ? loaded : await resolveDeploy(deps, loaded, context);
  if (!resolved.isResolved) return withoutDraft(resolved);
  // The draft is made on demand, because a command that only joins the running deploy needs none.
  const draft = once(() => draftDeploy(deps, { ...resolved, canAsk: true }, resolved.document, context));
  return {
    describe: async () => describeDeploy(deps, resolved, await draft()),
    command: (confirmed = []) => deployCommand(deps, resolved, draft, confirmed, context),
  };
}

/** The stage *resolve*: looks up the digests of the images, and hashes the passwords of the routes. */
async function resolveDeploy(
  deps: StacksDeps,
  loaded: LoadedDeploy,
  context: PlanContext,
): Promise<ResolvedDeploy | InvalidDeploy> {
  const { document, notices } = await resolveDocument(deps, loaded.stack, { ...loaded.options, ...loaded }, context);
  if (document === undefined) return { ...loaded, isResolved: false, notices };
  return { ...loaded, isResolved: true, document, notices };
}

/** Without a document, the plan has only notices, and the command fails with their errors. */
function withoutDraft({ facts, notices }: InvalidDeploy): PlannedDeploy {
  return {
    describe: async () => ({ ...facts, apps: [], seeds: [], notices: [...notices] }),
    command: () => Promise.reject(invalid(notices)),
  };
}

function once(draft: () => Promise<DraftedDeploy>): () => Promise<DraftedDeploy> {
  let drafted: Promise<DraftedDeploy> | undefined;
  return () => {
    drafted ??= draft();
    return drafted;
  };
}
