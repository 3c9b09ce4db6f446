import type { Command } from 'commander';
import { usageError } from '../../cli-error.ts';
import { expandReference } from '../../client/resolve-image.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { option } from '../../flags/option.ts';
import { parseImage, parseRepository, parseTagGlobs, stripLocalRegistry } from '../../parse/image.ts';
import { type Limit, limitOrNull, parseRate, wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatBytes } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

interface RemoveFlags extends ConfirmFlags {
  readonly all?: boolean;
  readonly force?: boolean;
}

interface SettingFlags {
  readonly keepLast?: number;
  readonly keepTags?: readonly string[];
  readonly keepAll?: boolean;
  readonly immutableTags?: readonly string[];
  readonly mutable?: boolean;
  readonly base?: boolean;
  readonly description?: string;
}

interface LimitFlags {
  readonly upload?: Limit;
  readonly download?: Limit;
  readonly origin?: Limit;
  readonly none?: boolean;
}

/** Adds `image rm`, `image set` and `image limits`. */
export function addImageChanges(image: Command, handle: Handle): void {
  const remove = image.command('rm').description('Remove a tag, an image with all its tags, or a repository');
  handle(
    withConfirmFlags(
      remove
        .argument('<image>', 'NAME:TAG, NAME@DIGEST, or NAME with --all')
        .option('--all', 'Remove the whole repository')
        .option('--force', 'Remove images even if an app version or another image references them'),
    ),
    removeImage,
  );
  const set = image
    .command('set')
    .description("Set a repository's description, base image mark, immutable tags and retention rules");
  handle(
    set
      .argument('<repository>')
      .addOption(
        option(
          '--keep-last <number>',
          'Keep only this many of the newest tags',
          wholeNumber('number of tags', 1, 10_000),
        ),
      )
      .addOption(option('--keep-tags <globs>', "Always keep matching tags, such as 'v*,release-*'", parseTagGlobs))
      .option('--keep-all', 'Remove the retention rules and keep all tags')
      .addOption(
        option(
          '--immutable-tags <globs>',
          "Refuse to move or delete matching tags, such as 'v*' or '*'",
          parseTagGlobs,
        ),
      )
      .option('--mutable', 'Allow all tags to be moved and deleted again')
      .option('--base', 'Offer its tags as base images for builds')
      .option('--no-base', 'Remove the base image mark')
      .option('--description <text>', 'Description of the repository')
      .addHelpText('after', '\nNew retention rules replace all existing ones.'),
    setRepository,
  );
  const limits = image.command('limits').description('Show or set the per-host bandwidth limits for image transfers');
  handle(
    limits
      .addOption(
        option('--upload <rate>', "Limit uploads to other hosts, such as 50m for 50 MiB/s, or 'none'", parseRate),
      )
      .addOption(option('--download <rate>', "Limit downloads from other hosts, or 'none'", parseRate))
      .addOption(option('--origin <rate>', "Limit downloads from upstream registries, or 'none'", parseRate))
      .option('--none', 'Remove all limits'),
    setLimits,
  );
}

async function removeImage(session: Session, flags: RemoveFlags, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  const { repository, reference } = parseImage(text);
  if ((reference === undefined) !== (flags.all === true)) {
    throw usageError(
      flags.all === true ? '--all cannot be used with a tag or digest' : `'${text}' must be NAME:TAG or NAME@DIGEST`,
      `to remove the whole repository: shoal image rm ${repository} --all`,
    );
  }
  const isTag = reference !== undefined && !reference.includes(':');
  if (isTag && flags.force === true) throw usageError('--force does not apply to a tag');
  const what =
    reference === undefined
      ? `the repository ${text} and all its images`
      : isTag
        ? `the tag ${text}. Unreferenced images are garbage-collected after 2 hours`
        : `the image ${text}, with its signatures and attestations`;
  await confirm(session, flags, text, `This removes ${what}.`);
  const api = await session.api();
  const query = { force: flags.force };
  const name = stripLocalRegistry(repository);
  if (reference === undefined) await api.call('deleteRepository', { params: { repository: name }, query });
  else {
    const params = { repository: name, reference: await expandReference(api, name, reference) };
    await api.call('deleteImage', { params, query });
  }
  session.done(`${text} removed`);
}

async function setRepository(session: Session, flags: SettingFlags, args: readonly string[]): Promise<void> {
  const name = stripLocalRegistry(parseRepository(positionals(args)[0]));
  const { keepLast, keepTags, keepAll, description, base: isBase } = flags;
  const hasRules = keepLast !== undefined || keepTags !== undefined;
  if (hasRules && keepAll === true) throw usageError('--keep-all cannot be used with --keep-last or --keep-tags');
  if (flags.mutable && flags.immutableTags) throw usageError('--mutable cannot be used with --immutable-tags');
  const immutableTags = flags.mutable ? [] : flags.immutableTags;
  if (!hasRules && [keepAll, description, isBase, immutableTags].every((flag) => flag === undefined)) {
    throw usageError(
      'specify at least one of --keep-last, --keep-tags, --keep-all, --immutable-tags, --mutable, --base and --description',
    );
  }
  const retention = hasRules ? { keepLast, keepTags } : keepAll === true ? null : undefined;
  const api = await session.api();
  const body = await api.call('changeRepository', {
    params: { repository: name },
    body: { retention, description, isBase, immutableTags },
  });
  session.done(`repository ${name} updated`, body);
}

async function setLimits(session: Session, flags: LimitFlags): Promise<void> {
  const { none, ...rates } = flags;
  const isChange = Object.keys(rates).length > 0;
  if (none === true && isChange) throw usageError('--none cannot be used with --upload, --download or --origin');
  const wanted = none === true ? ({ upload: 'none', download: 'none', origin: 'none' } as const) : rates;
  const api = await session.api();
  const settings =
    none === true || isChange
      ? await api.call('changeImageSettings', { body: asRates(wanted) })
      : await api.call('getImageSettings');
  if (session.options.json === true) return session.json(settings);
  const shown = (rate: number | undefined) => (rate === undefined ? 'unlimited' : `${formatBytes(rate)}/s`);
  const fields = [
    ['to other hosts', shown(settings.uploadBytesPerS)],
    ['from other hosts', shown(settings.downloadBytesPerS)],
    ['from upstream registries', shown(settings.originBytesPerS)],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
}

const asRates = ({ upload, download, origin }: Omit<LimitFlags, 'none'>) => ({
  uploadBytesPerS: limitOrNull(upload),
  downloadBytesPerS: limitOrNull(download),
  originBytesPerS: limitOrNull(origin),
});
