import type { Command } from 'commander';
import { type CommandModule, type Handle, positionals } from '../command-module.ts';
import { option } from '../flags/option.ts';
import { type Limit, limitOrNull, parseQuota } from '../parse/values.ts';
import type { Session } from '../session.ts';
import { formatBytes } from '../view/format.ts';

export const namespaceCommands: CommandModule = { add: addNamespace };

function addNamespace(program: Command, handle: Handle): void {
  const namespace = program
    .command('namespace')
    .description('Manage image namespaces (the first path segment of a repository name) and their quotas');
  handle(namespace.command('ls').description('List namespaces'), listNamespaces);
  const set = namespace.command('set').description("Set a namespace's storage quota");
  const quota = option('--quota <size>', "Maximum total size of unique blobs, such as 10g, or 'none'", parseQuota);
  handle(set.argument('<namespace>').addOption(quota.makeOptionMandatory()), setNamespace);
}

const shown = (quotaBytes: number | undefined): string => (quotaBytes === undefined ? 'none' : formatBytes(quotaBytes));

async function listNamespaces(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'NAMESPACE', cell: (namespace) => namespace.name },
      { title: 'REPOSITORIES', cell: (namespace) => namespace.repositories, isNumber: true },
      { title: 'USED', cell: (namespace) => formatBytes(namespace.usedBytes), isNumber: true },
      { title: 'QUOTA', cell: (namespace) => shown(namespace.quotaBytes), isNumber: true },
    ],
    await api.list('listNamespaces'),
    (namespace) => namespace.name,
    'no namespaces yet; pushing an image creates one: docker push 127.0.0.1:5000/NAMESPACE/NAME:TAG',
  );
}

async function setNamespace(
  session: Session,
  flags: { readonly quota: Limit },
  args: readonly string[],
): Promise<void> {
  const [name] = positionals(args);
  const api = await session.api();
  const body = await api.call('putNamespace', {
    params: { namespace: name },
    body: { quotaBytes: limitOrNull(flags.quota) },
  });
  session.done(
    `namespace ${name} has ${flags.quota === 'none' ? 'no quota' : `a quota of ${formatBytes(flags.quota)}`}`,
    body,
  );
}
