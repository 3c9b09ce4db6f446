import type { Command } from 'commander';
import type { Api } from '../../client/api.ts';
import { expandReference, inRepository } from '../../client/resolve-image.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { parseImage, parseRepository } from '../../parse/image.ts';
import type { Session } from '../../session.ts';
import {
  imageColumns,
  imageLines,
  imageName,
  LOCATION_COLUMNS,
  lineageColumns,
  repositoryColumns,
} from '../../view/images.ts';
import { addImageBucket } from './image-bucket.ts';
import { addImageChanges } from './image-change.ts';
import { addImageMaintenance } from './image-maintenance.ts';
import { addImageReplication } from './image-replication.ts';
import { addImageTraffic } from './image-traffic.ts';

const DEFAULT_TAG = 'latest';

export const imageCommands: CommandModule = {
  add: addImage,
  listings: [{ command: 'image ls', collections: ['images', 'repositories'], completes: ['repository'] }],
};

function addImage(program: Command, handle: Handle): void {
  const image = program.command('image').description("Manage images in the mesh's registry");
  const list = image.command('ls').description('List repositories, or the images in a repository');
  handle(list.argument('[repository]').option('--prefix <text>', 'Filter repositories by name prefix'), listImages);
  const show = image.command('show').description("Show an image's layers, platforms, commit and tag history");
  handle(show.argument('<image>', 'NAME, NAME:TAG or NAME@DIGEST'), showImage);
  const where = image.command('where').description("Show which hosts store an image's blobs");
  handle(where.argument('<image>', 'NAME, NAME:TAG or NAME@DIGEST'), locateImage);
  const lineage = image.command('lineage').description("Show an image's bases and the images that derive from it");
  handle(lineage.argument('<image>', 'NAME, NAME:TAG or NAME@DIGEST'), showLineage);
  handle(image.command('bases').description('List the base images that builds can use'), listBaseImages);
  addImageMaintenance(image, handle);
  addImageTraffic(image, handle);
  addImageChanges(image, handle);
  addImageBucket(image, handle);
  addImageReplication(image, handle);
}

async function listImages(
  session: Session,
  flags: { readonly prefix?: string },
  args: readonly string[],
): Promise<void> {
  const api = await session.api();
  const [text] = positionals(args);
  if (text !== '') return listOne(session, parseRepository(text));
  const repositories = await api.list('listRepositories', { query: { prefix: flags.prefix } });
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

/** Resolves the image in the first argument, and calls `read` with its path parameters. */
async function readImage<T>(
  session: Session,
  args: readonly string[],
  read: (api: Api, params: { repository: string; reference: string }) => Promise<T>,
): Promise<T> {
  const { repository: name, reference = DEFAULT_TAG } = parseImage(positionals(args)[0]);
  const api = await session.api();
  return inRepository(name, async (repository) =>
    read(api, { repository, reference: await expandReference(api, repository, reference) }),
  );
}

async function showImage(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const image = await readImage(session, args, (api, params) => api.call('getImage', { params }));
  if (session.options.json === true) return session.json(image);
  session.lines(imageLines(image, session.paint));
}

async function locateImage(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const located = await readImage(session, args, (api, params) => api.list('listImageLocations', { params }));
  session.table(LOCATION_COLUMNS, located, ({ digest }) => digest, 'no blobs');
}

async function showLineage(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const lineage = await readImage(session, args, (api, params) => api.call('getImageLineage', { params }));
  if (session.options.json === true) return session.json(lineage);
  const rows = [
    ...lineage.bases.toReversed().map((image) => ({ ...image, relation: 'base' })),
    ...lineage.derived.map((image) => ({ ...image, relation: 'derived' })),
  ];
  session.table(lineageColumns(Date.now()), rows, imageName, 'the registry has no base or derived image of this image');
  if (lineage.isTruncated) session.info('there are too many related images, so this list may be incomplete');
}

async function listBaseImages(session: Session): Promise<void> {
  session.table(
    [
      { title: 'IMAGE', cell: ({ image }) => image },
      { title: 'DESCRIPTION', cell: ({ description }) => description },
    ],
    await (await session.api()).list('listBaseImages'),
    ({ image }) => image,
    'no base images; to mark a repository: shoal image set REPOSITORY --base',
  );
}
