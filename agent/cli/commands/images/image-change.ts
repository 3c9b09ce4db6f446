import type { Command } from 'commander';
import { parseReplicationTarget } from '../../../../protocol/images/replication-target.ts';
import type { ReplicationRequest } from '../../../../protocol/schemas/images/registry-storage.ts';
import { usageError } from '../../cli-error.ts';
import { expandReference } from '../../client/resolve-image.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { option } from '../../flags/option.ts';
import { readText } from '../../local-file.ts';
import { parseImage, parseRepository, parseTagGlobs, stripLocalRegistry } from '../../parse/image.ts';
import { wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';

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
  readonly replicateTo?: string;
  readonly username?: string;
  readonly passwordFile?: string;
  /** `--no-replication` sets this to false. */
  readonly replication: boolean;
}

/** Adds `image rm` and `image set`. */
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
    .description("Set a repository's description, base image mark, immutable tags, retention rules and replication");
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
      .option(
        '--replicate-to <target>',
        'Copy its tags there, now and after every push: ghcr.io/acme/web, or http://10.0.0.5:5000/web without TLS',
      )
      .option('--username <user>', 'User name for the target')
      .option('--password-file <file>', "File that contains its password or access token ('-' for stdin)")
      .option('--no-replication', 'Stop replicating and delete the login; the target keeps its images')
      .addHelpText(
        'after',
        '\nNew retention rules replace all existing ones, and a target replaces the earlier one and its login.',
      ),
    setRepository,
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
  if (isTag(reference) && flags.force === true) throw usageError('--force does not apply to a tag');
  await confirm(session, flags, text, `This removes ${describeRemoval(text, reference)}.`);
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

const isTag = (reference: string | undefined): boolean => reference !== undefined && !reference.includes(':');

function describeRemoval(text: string, reference: string | undefined): string {
  if (reference === undefined) return `the repository ${text} and all its images`;
  if (isTag(reference)) return `the tag ${text}. Unreferenced images are garbage-collected after 2 hours`;
  return `the image ${text}, with its signatures and attestations`;
}

async function setRepository(session: Session, flags: SettingFlags, args: readonly string[]): Promise<void> {
  const name = stripLocalRegistry(parseRepository(positionals(args)[0]));
  const { keepLast, keepTags, keepAll, description, base: isBase } = flags;
  const hasRules = keepLast !== undefined || keepTags !== undefined;
  if (hasRules && keepAll === true) throw usageError('--keep-all cannot be used with --keep-last or --keep-tags');
  if (flags.mutable && flags.immutableTags) throw usageError('--mutable cannot be used with --immutable-tags');
  const immutableTags = flags.mutable ? [] : flags.immutableTags;
  const replication = await replicationOf(session, flags);
  if (!hasRules && [keepAll, description, isBase, immutableTags, replication].every((flag) => flag === undefined)) {
    throw usageError(
      'specify at least one of --keep-last, --keep-tags, --keep-all, --immutable-tags, --mutable, --base, --description, --replicate-to and --no-replication',
    );
  }
  const rules = hasRules ? { keepLast, keepTags } : undefined;
  const retention = keepAll === true ? null : rules;
  const api = await session.api();
  const body = await api.call('changeRepository', {
    params: { repository: name },
    body: { retention, description, isBase, immutableTags, replication },
  });
  session.done(`repository ${name} updated`, body);
  if (replication) session.suggest('shoal image ls --replicated');
}

/** Returns the target that the flags give, null to stop replicating, or undefined to change nothing. */
async function replicationOf(
  session: Session,
  { replicateTo: text, username, passwordFile, replication }: SettingFlags,
): Promise<ReplicationRequest | null | undefined> {
  if (text === undefined) {
    if ((username ?? passwordFile) !== undefined)
      throw usageError('--username and --password-file need --replicate-to');
    return replication ? undefined : null;
  }
  if (!replication) throw usageError('--no-replication cannot be used with --replicate-to');
  const target = parseReplicationTarget(text);
  if (target === undefined)
    throw usageError(
      `invalid target '${text}': expected a registry and a repository without a tag, such as ghcr.io/acme/web`,
    );
  if (username === undefined && passwordFile === undefined) return target;
  if (username === undefined || passwordFile === undefined)
    throw usageError('--username and --password-file must be used together');
  return { ...target, username, password: await readPassword(session, passwordFile) };
}

const PASSWORD_MAX_BYTES = 4_096;

/** Reads a password from a file. It is never an argument, because other users can see those. */
async function readPassword(session: Session, file: string): Promise<string> {
  const text = await readText(session.io.in, file, PASSWORD_MAX_BYTES + 2);
  const password = text.replace(/\r?\n$/, '');
  if (password === '' || password.length > PASSWORD_MAX_BYTES || /[\r\n]/.test(password)) {
    throw usageError(
      `--password-file: ${file === '-' ? 'standard input' : file} must contain exactly one line with the password`,
    );
  }
  return password;
}
