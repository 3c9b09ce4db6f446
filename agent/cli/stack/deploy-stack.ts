import { resolve } from 'node:path';
import { withBuiltImages } from '../../../protocol/compose/source/built-images.ts';
import type { LoadedSource } from '../../../protocol/compose/source/load-source.ts';
import { hasFiles } from '../../../protocol/compose/source/stack-source.ts';
import { exitCodes } from '../../../protocol/errors.ts';
import type { StackDocument, StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import { checkInside } from '../disk-files.ts';
import { readEnvFile, type StackDeployFlags, settingsOf } from '../flags/stack.ts';
import type { Session } from '../session.ts';
import { applyPlan, type Content, requestPlan } from './apply-request.ts';
import { buildImages, checkLocalBuilds } from './build-images.ts';
import { printPlan } from './confirm-plan.ts';
import { fetchLinks } from './fetch-links.ts';
import { findSource } from './fetch-source.ts';
import { composePathsOf, type LocalStack, loadLocalProject } from './local-project.ts';
import { offerPostgres } from './offer-postgres.ts';
import { offerUndelete } from './offer-undelete.ts';
import { printNotices } from './print-notices.ts';
import { findProject } from './read-stack.ts';
import { listDirectories, withSeeds } from './with-seeds.ts';

/** Runs `shoal stack deploy` and `shoal up`. Without a Compose file, it deploys the stored source. */
export async function deployStack(session: Session, flags: StackDeployFlags, given: string | undefined): Promise<void> {
  const { name, usage, notices } = findProject(given, flags, session.io);
  if (name === undefined) return refuse(session, notices);
  await offerUndelete(session, flags, name);
  const stored = await findSource(session, name);
  const stack = { name, usage, stored, settings: settingsOf(flags, session.io.env) };
  const isMissing = notices.some(({ codedDetail }) => codedDetail?.code === 'loader.no-file');
  // A stored copy must not stand in for a file that the user has named and misspelled.
  if (usage.name === undefined && !isMissing) return refuse(session, notices);
  const paths = composePathsOf(session, flags, stack);
  if (paths.length > 0) return deployFiles(session, flags, stack, paths);
  if (stored === undefined || !hasFiles(stored)) return refuse(session, notices);
  session.info(`no Compose file is here, so the stored files of stack ${name} are deployed`);
  const content = { compose: { ...stack.settings, ...(await readEnvFile(session, flags.envFile)) } };
  let plan = await requestPlan(session, flags, name, content);
  if (await offerPostgres(session, flags, name, plan)) plan = await requestPlan(session, flags, name, content);
  await applyPlan(session, flags, name, plan, (send) => send(content));
}

const filesOf = ({ document, notices, source }: LoadedSource) => ({
  apps: (document?.apps ?? []).map(({ name, spec }) => ({ name, image: spec.image })),
  notices,
  unsetVariables: source.variables.flatMap(({ name, origin }) => (origin === 'unset' ? name : [])),
});

/** Loads this machine's files, and loads them again if the user has added a database. That comes before the builds, which take long. */
async function loadWithDatabase(
  session: Session,
  flags: StackDeployFlags,
  stack: LocalStack,
  paths: readonly string[],
) {
  const load = async () => {
    const linkedVariables = (await fetchLinks(session, stack.name)).map(({ env }) => env);
    return loadLocalProject(session, flags, { ...stack, linkedVariables }, paths);
  };
  const first = await load();
  return (await offerPostgres(session, flags, stack.name, filesOf(first.loaded))) ? load() : first;
}

function refuse(session: Session, notices: readonly StackNotice[]): void {
  session.exitCode = exitCodes.usage;
  printPlan(session, { apps: [], seeds: [], notices: [...notices] });
}

async function deployFiles(
  session: Session,
  flags: StackDeployFlags,
  stack: LocalStack,
  paths: readonly string[],
): Promise<void> {
  const { name } = stack;
  const { loaded, compose, partial } = await loadWithDatabase(session, flags, stack, paths);
  // Only the agent knows what the stack has stored.
  const own = loaded.notices.filter(
    ({ codedDetail }) => !/^(sources\.|mapping\.data-path$)/.test(codedDetail?.code ?? ''),
  );
  if (loaded.document === undefined || loaded.project === undefined) return refuse(session, own);
  const { directory } = loaded.project;
  for (const { source, seed } of loaded.document.volumes ?? [])
    for (const path of [source?.path ?? [], seed?.directory ?? []].flat())
      checkInside(session.io, resolve(directory, path));
  const ofBuilds = await checkLocalBuilds(session, stack, loaded);
  if (ofBuilds.some(({ level }) => level === 'error')) return refuse(session, [...own, ...ofBuilds]);
  const images = await buildImages(session, name, loaded, flags).catch((error: unknown) => {
    // They may name the cause, and no plan follows.
    printNotices(session, [...own, ...ofBuilds]);
    throw error;
  });
  const listed = await listDirectories(directory, withBuiltImages(loaded.document, loaded.builds, images), partial);
  const contentOf = (document: StackDocument): Content => {
    const directories = (document.volumes ?? []).flatMap(({ source, seed }) =>
      source ? { ...source, ...(seed?.id && { seedId: seed.id }) } : [],
    );
    return { compose: { ...compose, images, directories } };
  };
  const { document } = listed;
  const planned = await requestPlan(session, flags, name, contentOf(document));
  // The agent gets no mounted directories to search, so some advice is only here.
  const all = [...own, ...ofBuilds, ...listed.notices, ...planned.notices];
  const notices = [...new Map(all.map((each) => [[each.at?.line, each.at?.key, each.detail].join(), each])).values()];
  await applyPlan(session, flags, name, { ...planned, notices }, (send) =>
    withSeeds(session, { name, directory, document }, planned.seeds, (seeded) => send(contentOf(seeded))),
  );
}
