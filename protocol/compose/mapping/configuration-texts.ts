import { posix } from 'node:path';
import { msg } from '../../messages/message.ts';
import type { Json } from '../project.ts';
import type { Context } from './context.ts';
import type { Field } from './field.ts';
import { projectPathOf } from './files.ts';

const FILE_BYTES_MAX = 256 * 1_024;
const TOTAL_BYTES_MAX = 4 * 1_024 * 1_024;
const PATHS_MAX = 2_048;
/** Other large files are data, such as dumps and dashboards. */
const CONFIGURATION_FILE = /(\.(conf|cfg|toml|ya?ml|template|htaccess)|Caddyfile)$/;

export interface ConfigurationText {
  /** A key of the Compose file, or a path from the project's directory. */
  readonly source: string;
  readonly text: string;
}

const stringsIn = (value: Json | undefined): string[] =>
  typeof value === 'object' ? Object.values(value ?? {}).flatMap(stringsIn) : [String(value ?? '')];

/** Returns a function that charges a text to one search, if it fits. A search gets at most half of what is left, so later ones get some. */
function allowanceOf({ budget, root }: Context): (sizeBytes: number) => boolean {
  let leftBytes = Math.min(TOTAL_BYTES_MAX, budget.searchedBytes / 2);
  let mustWarn = true;
  return (sizeBytes) => {
    if (sizeBytes > leftBytes) {
      if (mustWarn) root.get('services').warn(msg('mapping.search-ended'));
      mustWarn = false;
      return false;
    }
    leftBytes -= sizeBytes;
    budget.searchedBytes -= sizeBytes;
    return true;
  };
}

/** Reads the small files at and below some paths. It goes breadth first, so that a large data directory does not use up the limits. */
function* filesAt(
  context: Context,
  paths: readonly string[],
  take: (sizeBytes: number) => boolean,
): Generator<ConfigurationText> {
  const files = context.searchedFiles ?? context.files;
  const queue = new Set(paths);
  for (const path of queue) {
    const stat = files.stat(path);
    if (stat?.kind === 'directory' && queue.size < PATHS_MAX)
      for (const name of files.list(path).slice(0, PATHS_MAX / 8)) queue.add(posix.join(path, name));
    if (stat?.kind !== 'file') continue;
    const isTooLarge = stat.sizeBytes > FILE_BYTES_MAX;
    if (isTooLarge && CONFIGURATION_FILE.test(path))
      context.root.get('services').warn(msg('mapping.file-not-searched', { path: projectPathOf(context, path) }));
    if (isTooLarge || !take(stat.sizeBytes)) continue;
    const text = new TextDecoder().decode(files.read(path));
    if (!text.includes('\0')) yield { source: projectPathOf(context, path), text: text.replace(/^[ \t]*#.*/gm, '') };
  }
}

/**
 * Returns the texts that configure some services: their keys, their configs, and the project files that they mount.
 *
 * @param keys default: all but `networks`
 */
export function configurationTextsOf(
  context: Context,
  services: readonly Field[],
  keys?: readonly string[],
): ConfigurationText[] {
  const names = services
    .flatMap((service) => service.get('configs').items())
    .flatMap((item) => item.get('source').texts());
  const configs = [...new Set(names)].map((name) => context.root.get('configs', name));
  const binds = services.flatMap((service) =>
    service
      .get('volumes')
      .items()
      .filter((mount) => context.project.isRelativeBind(service.key, mount.get('target').text() ?? '')),
  );
  const paths = [...configs.map((config) => config.get('file')), ...binds.map((mount) => mount.get('source'))];
  const take = allowanceOf(context);
  const fields = [
    ...services.flatMap((service) => service.entries()).filter(({ key }) => keys?.includes(key) ?? key !== 'networks'),
    // Many services can use one config.
    ...configs.filter(({ value }) => take(stringsIn(value).join('').length)),
  ];
  return [
    ...fields.map(({ at, value }) => ({ source: at.key, text: stringsIn(value).join('\n') })),
    ...filesAt(
      context,
      paths.flatMap((path) => path.texts()),
      take,
    ),
  ];
}
