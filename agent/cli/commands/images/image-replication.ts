import type { Command } from 'commander';
import { parseReplicationTarget, replicationTargetText } from '../../../../protocol/replication-target.ts';
import { usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { parseRepository, stripLocalRegistry } from '../../parse/image.ts';
import { readPassword } from '../../read-password.ts';
import type { Session } from '../../session.ts';
import { formatAge, printableLine } from '../../view/format.ts';
import { replicationProblems } from '../../view/images.ts';

interface TargetFlags {
  readonly username?: string;
  readonly passwordFile?: string;
}

/** Adds `image replication` and its subcommands. */
export function addImageReplication(image: Command, handle: Handle): void {
  const replication = image.command('replication').description('Copy repositories to other registries on every push');
  handle(
    replication.command('ls').description('List replicated repositories, their progress and their failures'),
    listReplications,
  );
  handle(
    replication
      .command('set')
      .description("Copy a repository's tags to another registry, now and after every push")
      .argument('<repository>')
      .argument('<target>', 'Such as ghcr.io/acme/web, or http://10.0.0.5:5000/web for a registry without TLS')
      .option('--username <user>', 'User name to log in with')
      .option('--password-file <file>', "File that contains the password or access token ('-' for stdin)"),
    setReplication,
  );
  const remove = replication.command('rm').description('Stop replicating a repository; the target keeps its images');
  handle(withConfirmFlags(remove.argument('<repository>')), removeReplication);
}

async function listReplications(session: Session): Promise<void> {
  const replications = await (await session.api()).list('listReplications');
  const nowMs = Date.now();
  session.table(
    [
      { title: 'REPOSITORY', cell: ({ repository }) => repository },
      { title: 'TARGET', cell: replicationTargetText },
      { title: 'STATE', cell: ({ state }) => state },
      {
        title: 'TAGS',
        cell: ({ copiedTags, pendingTags }) => `${copiedTags}/${copiedTags + pendingTags}`,
        isNumber: true,
      },
      {
        title: 'LAST COPY',
        cell: ({ lastCopiedAt: at }) => (at === undefined ? '-' : formatAge(at, nowMs)),
        isNumber: true,
      },
    ],
    replications,
    ({ repository }) => repository,
    'no repository is replicated',
  );
  for (const problem of replications.flatMap(replicationProblems)) session.info(printableLine(problem));
}

async function setReplication(session: Session, flags: TargetFlags, args: readonly string[]): Promise<void> {
  const [name, text] = positionals(args);
  const repository = stripLocalRegistry(parseRepository(name));
  const target = parseReplicationTarget(text);
  if (target === undefined)
    throw usageError(
      `invalid target '${text}': expected a registry and a repository without a tag, such as ghcr.io/acme/web`,
    );
  const { username, passwordFile } = flags;
  if ((username === undefined) !== (passwordFile === undefined))
    throw usageError('--username and --password-file must be used together');
  const password = passwordFile === undefined ? undefined : await readPassword(session, passwordFile);
  const body = { ...target, username, password };
  const replication = await (await session.api()).call('putReplication', { params: { repository }, body });
  session.done(`${repository} is replicated to ${replicationTargetText(replication)}`, replication);
  session.suggest('shoal image replication ls');
}

async function removeReplication(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const repository = stripLocalRegistry(parseRepository(positionals(args)[0]));
  await confirm(
    session,
    flags,
    repository,
    `This stops replicating ${repository}, and deletes the login for its target.`,
  );
  await (await session.api()).call('deleteReplication', { params: { repository } });
  session.done(`${repository} is no longer replicated`);
}
