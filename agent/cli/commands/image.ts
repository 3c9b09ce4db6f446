import type { Command } from 'commander';
import type { Image } from '../../../protocol/schemas/image.ts';
import { expandReference, inRepository } from '../client/resolve-image.ts';
import { type CommandModule, type Handle, positionals } from '../command-module.ts';
import { parseImage, parseRepository } from '../parse/image.ts';
import type { Session } from '../session.ts';
import { imageColumns, imageLines, LOCATION_COLUMNS, repositoryColumns } from '../view/images.ts';
import { addImageChanges } from './image-change.ts';
import { addImageMaintenance } from './image-maintenance.ts';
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
  addImageMaintenance(image, handle);
  addImageTraffic(image, handle);
  addImageChanges(image, handle);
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
  const nameOf = ({ repository, tags, digest }: Image) =>
    tags[0] === undefined ? `${repository}@${digest}` : `${repository}:${tags[0]}`;
  session.table(imageColumns(Date.now()), images, nameOf, `no images in ${name}`);
}

async function showImage(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const { repository: name, reference = DEFAULT_TAG } = parseImage(positionals(args)[0]);
  const api = await session.api();
  const image = await inRepository(name, async (repository) => {
    const params = { repository, reference: await expandReference(api, repository, reference) };
    return api.call('getImage', { params });
  });
  if (session.options.json === true) return session.json(image);
  session.lines(imageLines(image, session.paint));
}

async function locateImage(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const { repository: name, reference = DEFAULT_TAG } = parseImage(positionals(args)[0]);
  const api = await session.api();
  const located = await inRepository(name, async (repository) => {
    const params = { repository, reference: await expandReference(api, repository, reference) };
    return api.list('listImageLocations', { params });
  });
  session.table(LOCATION_COLUMNS, located, ({ digest }) => digest, 'no blobs');
}
