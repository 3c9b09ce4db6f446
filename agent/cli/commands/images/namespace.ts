import type { Command } from 'commander';
import { usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { option } from '../../flags/option.ts';
import { type Limit, limitOrNull, parseQuota } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatBytes } from '../../view/format.ts';

export const namespaceCommands: CommandModule = { parent: 'image', add: addNamespace };

function addNamespace(parent: Command, handle: Handle): void {
  const namespace = parent
    .command('namespace')
    .description('Manage image namespaces (the first path segment of a repository name) and their quotas');
  handle(namespace.command('ls').description('List namespaces'), listNamespaces);
  const set = namespace.command('set').description("Set a namespace's storage quota or visibility");
  const quota = option('--quota <size>', "Maximum total size of unique blobs, such as 10g, or 'none'", parseQuota);
  handle(
    set
      .argument('<namespace>')
      .addOption(quota)
      .option('--public', 'Let anyone pull its images, without a login')
      .option('--no-public', 'Let only its team pull its images'),
    setNamespace,
  );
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
      { title: 'TEAM', cell: (namespace) => namespace.team ?? '-' },
      { title: 'ACCESS', cell: (namespace) => (namespace.isPublic ? 'public' : 'private') },
    ],
    await api.list('listNamespaces'),
    (namespace) => namespace.name,
    'no namespaces yet; pushing an image creates one: docker push 127.0.0.1:5000/NAMESPACE/NAME:TAG',
  );
}

async function setNamespace(
  session: Session,
  { quota, public: isPublic }: { readonly quota?: Limit; readonly public?: boolean },
  args: readonly string[],
): Promise<void> {
  const [name] = positionals(args);
  if (quota === undefined && isPublic === undefined) throw usageError('specify --quota, --public or --no-public');
  const api = await session.api();
  const body = await api.call('putNamespace', {
    params: { namespace: name },
    body: {
      ...(quota !== undefined && { quotaBytes: limitOrNull(quota) }),
      ...(isPublic !== undefined && { isPublic }),
    },
  });
  const changes = [
    quota !== undefined && (quota === 'none' ? 'has no quota' : `has a quota of ${formatBytes(quota)}`),
    isPublic !== undefined && (isPublic ? 'is public' : 'is private'),
  ];
  session.done(`namespace ${name} ${changes.filter(Boolean).join(' and ')}`, body);
}
