import type { Command } from 'commander';
import type { Repository } from '../../../../protocol/schemas/images/registry-storage.ts';
import { usageError } from '../../cli-error.ts';
import { expandReference, inRepository } from '../../client/resolve-image.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { parseImage, parseRepository } from '../../parse/image.ts';
import type { Session } from '../../session.ts';
import { printableLine } from '../../view/format.ts';
import {
  imageColumns,
  imageLines,
  imageName,
  replicationColumns,
  replicationProblems,
  repositoryColumns,
} from '../../view/images.ts';
import { addImageChanges } from './image-change.ts';
import { addImageMaintenance } from './image-maintenance.ts';
import { addImageTraffic } from './image-traffic.ts';

const DEFAULT_TAG = 'latest';

interface ListFlags {
  readonly prefix?: string;
  readonly base?: boolean;
  readonly replicated?: boolean;
}

export const imageCommands: CommandModule = {
  add: addImage,
  listings: [{ command: 'image ls', collections: ['images', 'repositories'], completes: ['repository'] }],
};

function addImage(program: Command, handle: Handle): void {
  const image = program.command('image').description("Manage images in the mesh's registry");
  const list = image.command('ls').description('List repositories, or the images in a repository');
  handle(
    list
      .argument('[repository]')
      .option('--prefix <text>', 'Filter repositories by name prefix')
      .option('--base', 'List the base images that builds can use')
      .option('--replicated', 'List the repositories that are copied to another registry, with their progress'),
    listImages,
  );
  const show = image.command('show').description("Show an image's layers, platforms, commit and tag history");
  handle(
    show
      .argument('<image>', 'NAME, NAME:TAG or NAME@DIGEST')
      .option('--locations', 'Also show which hosts store its blobs')
      .option('--lineage', 'Also show its bases and the images that derive from it'),
    showImage,
  );
  addImageMaintenance(image, handle);
  addImageTraffic(image, handle);
  addImageChanges(image, handle);
}

async function listImages(session: Session, flags: ListFlags, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const [text] = positionals(args);
  const { prefix, base, replicated } = flags;
  if (text !== '' && (prefix ?? base ?? replicated) !== undefined)
    throw usageError('--prefix, --base and --replicated cannot be used with a repository');
  if (text !== '') return listOne(session, parseRepository(text));
  const repositories = await api.list('listRepositories', { query: { prefix, base, replicated } });
  if (base) return printBaseImages(session, repositories);
  if (replicated) return printReplications(session, repositories);
  session.table(
    repositoryColumns(Date.now()),
    repositories,
    ({ name }) => name,
    flags.prefix === undefined
      ? 'no images yet; to push one, run on any host: docker push 127.0.0.1:5000/NAME:TAG'
      : `no repository name starts with ${flags.prefix}`,
  );
}

async function listOne(session: Session, name: string): Promise<void> {
  const api = await session.api();
  const images = await inRepository(name, (repository) => api.list('listImages', { params: { repository } }));
  session.table(imageColumns(Date.now()), images, imageName, `no images in ${name}`);
}

function printBaseImages(session: Session, repositories: readonly Repository[]): void {
  session.table(
    [
      { title: 'IMAGE', cell: ({ image }) => image },
      { title: 'DESCRIPTION', cell: ({ description }) => description },
    ],
    repositories.flatMap(({ baseImages = [], description }) => baseImages.map((image) => ({ image, description }))),
    ({ image }) => image,
    'no base images; to mark a repository: shoal image set REPOSITORY --base',
  );
}

function printReplications(session: Session, repositories: readonly Repository[]): void {
  const replications = repositories.flatMap(({ replication }) => replication ?? []);
  session.table(
    replicationColumns(Date.now()),
    replications,
    ({ repository }) => repository,
    'no repository is replicated; to start: shoal image set REPOSITORY --replicate-to TARGET',
  );
  for (const problem of replications.flatMap(replicationProblems)) session.info(printableLine(problem));
}

async function showImage(
  session: Session,
  { locations, lineage }: { readonly locations?: boolean; readonly lineage?: boolean },
  args: readonly string[],
): Promise<void> {
  const { repository: name, reference = DEFAULT_TAG } = parseImage(positionals(args)[0]);
  const api = await session.api();
  const image = await inRepository(name, async (repository) => {
    const params = { repository, reference: await expandReference(api, repository, reference) };
    return api.call('getImage', { params, query: { locations, lineage } });
  });
  if (session.options.json === true) return session.json(image);
  session.lines(imageLines(image, session.paint));
  if (image.lineage?.isTruncated) session.info('there are too many related images, so this list may be incomplete');
  else if (image.lineage?.bases.length === 0 && image.lineage.derived.length === 0)
    session.info('the registry has no base or derived image of this image');
}
