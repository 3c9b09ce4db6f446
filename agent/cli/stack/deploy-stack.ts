import { exitCodes } from '../../../protocol/errors.ts';
import { listWithPorts, warnOfClosedPorts } from '../deploy-routes.ts';
import { followOperation } from '../flags/detach.ts';
import type { StackDeployFlags } from '../flags/stack.ts';
import { deployUrls } from '../flags/verbose.ts';
import type { Session } from '../session.ts';
import { stackUrlLines } from '../view/stacks.ts';
import { buildImages } from './build-images.ts';
import { confirmPlan, printPlan, printPlanAside } from './confirm-plan.ts';
import { planStack } from './plan-stack.ts';
import { readStack } from './read-stack.ts';
import { listDirectories, withSeeds } from './with-seeds.ts';

/** Runs `shoal stack deploy` and `shoal up`. With --json, it prints the plan, each update of the operation, and the stack. */
export async function deployStack(session: Session, flags: StackDeployFlags, given: string | undefined): Promise<void> {
  const local = readStack(given, flags, session.io.env);
  if (local.document === undefined) {
    session.exitCode = exitCodes.usage;
    return printPlan(session, { services: [], seeds: [], notices: [...local.notices] });
  }
  const api = await session.api();
  const params = { group: local.name };
  // Builds take long, so first check the address and the token.
  if (local.builds.length > 0) await api.find('getStack', { params });
  const built = await buildImages(session, { ...local, document: local.document }, flags);
  const { document: listed, notices } = await listDirectories(local.directory, built);
  const body = {
    reset: flags.resetOverrides ? {} : undefined,
    prune: flags.prune,
    rollback: flags.rollback,
    pull: flags.pull,
    overwrite: flags.overwrite && [...flags.overwrite],
    autoPorts: flags.autoPorts,
    ttlMs: flags.ttl,
    healthyDeadlineMs: flags.healthyDeadline,
  };
  const { document, planned } = await planStack(session, listed, (each) =>
    api.call('planStack', { params, body: { ...body, document: each }, isSafeToRetry: true }),
  );
  const plan = { ...planned, notices: [...local.notices, ...notices, ...planned.notices] };
  const isRefused = plan.notices.some(({ level }) => level === 'error');
  if (isRefused) session.exitCode = exitCodes.failed;
  if (isRefused || flags.dryRun) {
    printPlan(session, plan);
    return session.info('nothing was deployed');
  }

  // With --detach, stdout has only the operation.
  if (flags.detach) printPlanAside(session, plan);
  else printPlan(session, plan);
  const acceptedRisks = await confirmPlan(session, flags, local.name, plan);
  const response = await withSeeds(session, { ...local, document }, plan.seeds, (seeded) =>
    api.send('deployStack', { params, body: { ...body, acceptedRisks, document: seeded } }),
  );
  await followOperation(session, flags, response, `stack ${local.name} deployed`, {
    extra: flags.detach ? { plan } : undefined,
  });
  if (flags.detach || session.options.quiet) return;
  const stack = await api.call('getStack', { params });
  if (session.options.json) return session.jsonLine(stack);
  const routes = await listWithPorts(api, params);
  const routesOf = ({ name }: { readonly name: string }) => routes.filter(({ app }) => app === name);
  warnOfClosedPorts(session, stack.services.flatMap(routesOf));
  const services = stack.services
    .toSorted((a, b) => Number(routesOf(b).some(({ host }) => host)) - Number(routesOf(a).some(({ host }) => host)))
    .map((service) =>
      routesOf(service).length === 0 ? service : { ...service, urls: deployUrls(routesOf(service), flags) },
    );
  session.lines(stackUrlLines({ ...stack, services }, session.paint));
  if (stack.expiresAt !== undefined) session.info(`the stack will be removed at ${stack.expiresAt}`);
}
