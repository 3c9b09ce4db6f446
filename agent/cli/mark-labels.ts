import type { Command } from 'commander';
import { featureLabels } from '../../protocol/generated/feature-labels.ts';

const marked: readonly { label: string; title: string; commands: readonly string[]; partOf: readonly string[] }[] =
  Object.values(featureLabels);

/** Returns ` (beta)` or ` (experimental)` for a command or flag such as `host pool` or `deploy --gpus`, and nothing if it is stable. */
export function markOf(path: string): string {
  const feature = marked.find(({ commands }) => commands.includes(path));
  return feature === undefined ? '' : ` (${feature.label})`;
}

/** Marks the commands and flags that are not stable in their help. A subcommand has the mark of its parent. */
export function markLabels(parent: Command, prefix = '', parentMark = ''): void {
  for (const command of parent.commands) {
    const path = `${prefix}${command.name()}`;
    const mark = markOf(path) || parentMark;
    command.description(command.description() + mark);
    for (const flag of command.options) flag.description += markOf(`${path} ${flag.long}`);
    for (const { label, title } of marked.filter(({ partOf }) => partOf.includes(path)))
      command.addHelpText('after', `\n${title}: ${label}`);
    markLabels(command, `${path} `, mark);
  }
}
