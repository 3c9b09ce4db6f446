import type { Command } from 'commander';
import type { BlobTotal, BucketStatus } from '../../../../protocol/schemas/images/registry-storage.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { readPassword } from '../../read-password.ts';
import type { Session } from '../../session.ts';
import { count, formatBytes } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

interface BucketFlags {
  readonly endpoint: string;
  readonly region?: string;
  readonly prefix?: string;
  readonly virtualHosted?: boolean;
  readonly accessKeyId: string;
  readonly secretKeyFile: string;
}

/** Adds `image bucket` and its subcommands. */
export function addImageBucket(image: Command, handle: Handle): void {
  const bucket = image.command('bucket').description('Also store pushed images in an S3 bucket');
  handle(bucket.command('show').description('Show the bucket, its upload backlog and its problems'), showBucket);
  handle(
    bucket
      .command('set')
      .description('Turn the bucket on, replace its key, or move to another bucket')
      .argument('<name>', 'Name of an existing bucket')
      .requiredOption('--endpoint <url>', 'S3 server, such as https://s3.eu-west-1.amazonaws.com')
      .option('--region <region>', 'Region of the bucket (default: us-east-1)')
      .option('--prefix <prefix>', 'Store objects under PREFIX/MESH-ID/ (default: shoal)')
      .option('--virtual-hosted', 'Put the name of the bucket in the host name, instead of the path')
      .requiredOption('--access-key-id <id>', 'ID of a key that may list, read, write and delete objects')
      .requiredOption('--secret-key-file <file>', "File that contains the secret key ('-' for stdin)"),
    setBucket,
  );
  const remove = bucket.command('rm').description('Turn the bucket off, and copy its images back to the hosts');
  handle(withConfirmFlags(remove), retireBucket);
  const forget = bucket
    .command('forget')
    .description('Give up previous buckets that are gone, and the images that only they have');
  handle(withConfirmFlags(forget), forgetBuckets);
}

const totalText = (total: BlobTotal): string => `${count(total.count, 'blob')}, ${formatBytes(total.sizeBytes)}`;

async function showBucket(session: Session): Promise<void> {
  const status = await (await session.api()).call('getImageBucket');
  if (session.options.json === true) return session.json(status);
  const { bucket, previous, backlog, damaged, problems } = status;
  const destination = bucket === undefined ? 'the hosts' : 'the new bucket';
  const fields = [
    ['bucket', bucket?.location ?? 'off'],
    ['endpoint', bucket?.endpoint],
    ['access key', bucket?.accessKeyId],
    ['stored', bucket && totalText(bucket.stored)],
    ['backlog', bucket && (backlog.count === 0 ? 'none' : totalText(backlog))],
    ...previous.map(
      ({ location, stored }) =>
        ['previous', `${location}: ${totalText(stored)} left to copy to ${destination}`] as const,
    ),
    ...problems.map(({ detail }) => ['problem', detail] as const),
    ...damaged.map(({ digest, damage, repositories }) => [damage, `${digest} in ${repositories.join(', ')}`] as const),
  ] as const;
  session.lines(fieldLines(fields, session.paint));
}

async function setBucket(session: Session, flags: BucketFlags, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  const { region, prefix, accessKeyId } = flags;
  const body = {
    name,
    endpoint: flags.endpoint.replace(/\/$/, ''),
    region,
    prefix: prefix?.replace(/^\/+|\/+$/g, '') || undefined,
    isVirtualHosted: flags.virtualHosted,
    accessKeyId,
    secretAccessKey: await readPassword(session, flags.secretKeyFile, '--secret-key-file'),
  };
  const status = await (await session.api()).call('setImageBucket', { body });
  session.done(`pushed images are now also stored in ${status.bucket?.location ?? name}`, status);
  if (status.backlog.count > 0) session.info(`uploading ${totalText(status.backlog)} in the background`);
  notePrevious(session, status);
}

async function retireBucket(session: Session, flags: ConfirmFlags): Promise<void> {
  await confirm(
    session,
    flags,
    'bucket',
    'This copies all images back to the hosts, which need space for them. No object is deleted.',
  );
  const status = await (await session.api()).call('retireImageBucket');
  session.done('bucket turned off', status);
  notePrevious(session, status);
}

async function forgetBuckets(session: Session, flags: ConfirmFlags): Promise<void> {
  await confirm(session, flags, 'bucket', 'Images that only a previous bucket has can then no longer be pulled.');
  session.done('previous buckets forgotten', await (await session.api()).call('forgetImageBuckets'));
}

function notePrevious(session: Session, { previous, backlog }: BucketStatus): void {
  for (const { location } of previous)
    session.info(
      `keep ${location} and its key until it is no longer listed as previous: some images may be only there`,
    );
  if (previous.length + backlog.count > 0) session.suggest('shoal image bucket show');
}
