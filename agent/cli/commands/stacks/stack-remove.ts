import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { Stack, StackPart } from '../../../../protocol/schemas/stacks/stack.ts';
import { isDeployedFromSource, othersToConfirm } from '../../../../protocol/stack-parts.ts';
import { CliError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { fetchLinks } from '../../stack/fetch-links.ts';
import { installedTemplateOf } from '../../stack/fetch-template.ts';
import { keptDatabaseLines } from '../../view/database-links.ts';
import { mentionKeptSnapshots } from './stack-snapshots.ts';

interface RemoveFlags extends ConfirmFlags, DetachFlag {
  readonly volumes?: boolean;
  readonly sourceOnly?: boolean;
}

/** Adds `shoal stack rm`. */
export function addRemoveCommand(stack: Command, handle: Handle): void {
  const remove = stack
    .command('rm')
    .description('Remove a stack with its apps, databases, networks, secrets and stored variables')
    .argument('<stack>')
    .option('--volumes', 'Also delete its volumes and their data, but not data on NFS or plugins')
    .option('--source-only', 'Keep the apps, databases, secrets and volumes that its source did not create');
  handle(withConfirmFlags(withDetachFlag(remove)), removeStack);
}

async function removeStack(session: Session, flags: RemoveFlags, args: readonly string[]): Promise<void> {
  const stack = parseName(positionals(args)[0], 'stack');
  const { volumes, sourceOnly } = flags;
  const api = await session.api();
  const { item: found } = await api.find('getStack', { params: { stack } });
  const isCopy = (found?.fork ?? found?.preview) !== undefined;
  const others = found === undefined || sourceOnly ? [] : othersToConfirm(found, volumes === true);
  const losses = [...(await lossesOf(session, flags, stack, found)), ...othersLines(found, others)];
  if (losses.length > 0 || flags.confirm !== undefined) await confirm(session, flags, stack, losses.join('\n'));
  if (others.length > 0) await checkNothingAdded(session, stack, others, volumes === true);
  const links = isCopy ? [] : await fetchLinks(session, stack);
  // Without a choice, the API refuses if an app was added since the list above.
  const choice = others.length > 0 ? 'remove' : sourceOnly ? 'keep' : undefined;
  const response = await api.send('deleteStack', { params: { stack }, query: { volumes, others: choice } });
  await followOperation(session, flags, response, `stack ${stack} removed`);
  const keptLinks = links.filter(({ database }) => choice !== 'remove' || database.stack !== stack);
  for (const line of keptDatabaseLines(keptLinks, choice !== 'remove')) session.info(line);
  await mentionKeptSnapshots(session, stack);
  if (response.operationId === undefined || found?.fork) return;
  const operation = await api.call('getOperation', { params: { operation: response.operationId } });
  // The only warning of a removal says why the stack still exists.
  const isKept = operation.warnings !== undefined;
  if (!volumes && (isKept || flags.detach))
    session.info(
      `its stored variables are deleted, and any volumes are kept; to delete those: shoal stack rm ${stack} --volumes${sourceOnly ? ' --source-only' : ''}`,
    );
}

/** A question can stay open for a long time. @throws CliError if the removal would now delete more than it has listed */
async function checkNothingAdded(
  session: Session,
  stack: string,
  listed: readonly StackPart[],
  volumes: boolean,
): Promise<void> {
  const now = await (await session.api()).call('getStack', { params: { stack } });
  const added = othersToConfirm(now, volumes).find(
    (part) => !listed.some(({ kind, name }) => kind === part.kind && name === part.name),
  );
  if (added === undefined) return;
  throw new CliError(
    exitCodes.conflict,
    `the ${added.kind} ${stack}/${added.name} was added meanwhile; nothing was changed`,
    { next: 'run the command again' },
  );
}

/** Lists the data that a removal deletes, as sentences. */
async function lossesOf(
  session: Session,
  flags: RemoveFlags,
  stack: string,
  found: Stack | undefined,
): Promise<string[]> {
  if (found?.fork) return [`This removes the fork ${stack} and deletes its databases and all its data.`];
  if (flags.volumes) return [`This removes stack ${stack} and deletes the data in its volumes and writable files.`];
  if (flags.yes || flags.confirm !== undefined) return [];
  const containers = await (await session.api()).list('listContainers', { query: { stack } });
  const writers = [...new Set(containers.flatMap(({ app, changedFiles }) => (changedFiles ? app : [])))].join(', ');
  const template = await installedTemplateOf(session, stack);
  const files = `This deletes what ${writers} wrote to mounted files, which are not volumes. Save them first with shoal container cp.`;
  const passwords = `This deletes the generated passwords that the data in its volumes may need. Save them first with: shoal stack env ls ${stack} --with-values`;
  return [
    ...(writers ? [files] : []),
    ...(template?.variables.some(({ kind }) => kind === 'generated') ? [passwords] : []),
  ];
}

function othersLines(stack: Stack | undefined, others: readonly StackPart[]): string[] {
  if (stack === undefined || others.length === 0) return [];
  const list = others.map(({ kind, name }) => `  ${kind} ${stack.name}/${name}`);
  if (!isDeployedFromSource(stack)) return [`This removes what is in stack ${stack.name}:`, ...list];
  return [
    `This also removes what the source of stack ${stack.name} did not create:`,
    ...list,
    `To keep these, run: shoal stack rm ${stack.name} --source-only`,
  ];
}
