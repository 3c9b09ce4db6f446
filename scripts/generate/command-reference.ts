import { declarations } from '../../agent/daemon/modules.ts';
import {
  commandCheck,
  commandHandler,
  commandPreparation,
  shareGuard,
  writeGuard,
} from '../../agent/foundation/catalog/extension-points.ts';
import type { ExtensionPoint } from '../../agent/foundation/lib/extensions.ts';
import { commandKinds } from '../../protocol/schemas/commands.ts';
import type { Generated } from '../generate.ts';

/** Everything that the modules add, in the order in which it runs. */
const additions = declarations.flatMap(({ folder, adds = {} }) =>
  Object.entries(adds).map(([name, point]) => ({ folder, name, point })),
);
type Addition = (typeof additions)[number];

const additionsTo = ({ name }: ExtensionPoint<unknown>) => additions.filter(({ point }) => point.name === name);
const isForAllCommands = ({ point }: Addition) => commandKinds.every((kind) => point.keys?.includes(kind));
const named = (list: readonly Addition[]) => list.map(({ folder, name }) => `${folder} (\`${name}\`)`).join(', ');
const table = (titles: readonly string[], rows: readonly (readonly string[])[]) =>
  [titles, titles.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');

function stepTable(): string {
  const guards = declarations.filter(({ commandGuards = [] }) => commandGuards.length > 0).map(({ folder }) => folder);
  return table(
    ['Step', 'Runs on', 'Modules'],
    [
      ['1. Authorization', 'The member that took the request', 'foundation/access'],
      [
        '2. Checks',
        'The same member, also in a dry run',
        `${named(additionsTo(commandCheck()).filter(isForAllCommands))}, then the command's own checks`,
      ],
      ['3. Preparations', 'The same member', named(additionsTo(commandPreparation))],
      ['4. Handler', 'The same member', "The command's handler, if it has one"],
      ['5. Command guards', 'The steward, also in a dry run', guards.join(', ')],
      ['6. Decision', 'The steward, also in a dry run', 'The module that defines the command'],
      ['7. Write guards', 'The steward', named([shareGuard, writeGuard].flatMap(additionsTo))],
    ],
  );
}

function commandTable(): string {
  const checks = additionsTo(commandCheck()).filter((each) => !isForAllCommands(each));
  const handlers = additionsTo(commandHandler());
  const rows = declarations.flatMap(({ folder, commands = [] }) =>
    commands.map(({ kind, steward }) => {
      const isForKind = ({ point }: Addition) => point.keys?.includes(kind);
      const owner = steward === undefined ? `${folder} (no steward)` : folder;
      return [`\`${kind}\``, owner, named(checks.filter(isForKind)), named(handlers.filter(isForKind))];
    }),
  );
  return table(['Command', 'Defined by', 'Checks, in order', 'Handler'], rows.sort());
}

function pointTable(): string {
  const shown = [commandCheck(), commandHandler(), commandPreparation, shareGuard, writeGuard].flatMap(additionsTo);
  const others = additions.filter((each) => !shown.includes(each));
  const rows = [...Map.groupBy(others, ({ point }) => point.name)].map(([name, list]) => [
    `\`${name}\``,
    list[0]?.point.description ?? '',
    list.map(({ folder, point: { keys } }) => (keys ? `${folder} (\`${keys.join('`, `')}\`)` : folder)).join(', '),
  ]);
  return table(['Extension point', 'What an implementation does', 'Added by, in order'], rows.sort());
}

/** Generates the page that says which modules can refuse each command, and what else modules add to earlier ones. */
export function commandReference(): readonly Generated[] {
  const text = `# Commands and extension points

<!-- Generated from the declarations in agent/daemon/modules.ts by npm run generate. -->

This page is for contributors. It lists the modules that can refuse each command of the catalog, and what else modules [add to earlier ones](../../ARCHITECTURE.md#extension-points).
Each module is a folder of \`agent/\`. To find the code, search its \`index.ts\` for the name in parentheses.

## Steps of every command

Each step can refuse the command. A command without a steward ends with its handler.

${stepTable()}

## Commands

${commandTable()}

## Other extension points

A point's name starts with the module that defines it in \`extension-points.ts\`.

${pointTable()}
`;
  return [{ path: 'docs/reference/commands.md', text }];
}
