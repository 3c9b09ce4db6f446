import { type Command, Option } from 'commander';
import { type Handle, type Handler, positionals } from '../../command-module.ts';
import { option, repeatable } from '../../flags/option.ts';
import {
  type ApplyFlags,
  type ComposeFlags,
  profileOption,
  readEnvFile,
  routeOption,
  type SettingsFlags,
  settingsOf,
  type ValuesFlag,
  withApplyFlags,
  withChangeFlags,
  withSettingsFlags,
} from '../../flags/stack.ts';
import { parseName, wholeNumber } from '../../parse/values.ts';
import { applyRequest } from '../../stack/apply-request.ts';
import { offerUndelete } from '../../stack/offer-undelete.ts';
import { changeVariables, type EnvFlags, listVariables, setVariables } from '../../stack/stack-env.ts';

const nameOf = (args: readonly string[]) => parseName(positionals(args)[0], 'stack');

const list: Handler<ValuesFlag> = (session, flags, args) => listVariables(session, flags, nameOf(args));
const set: Handler<EnvFlags> = (session, flags, args) => setVariables(session, flags, nameOf(args), args.slice(1));
const remove: Handler<EnvFlags> = (session, flags, args) =>
  changeVariables(session, flags, nameOf(args), { unset: args.slice(1) });

const promote: Handler<ApplyFlags & ComposeFlags & SettingsFlags & { readonly deploy?: number }> = async (
  session,
  flags,
  args,
) => {
  const { deploy, file, envFile } = flags;
  await offerUndelete(session, flags, nameOf(args.slice(1)));
  await applyRequest(session, flags, nameOf(args.slice(1)), {
    promote: { from: nameOf(args), ...(deploy && { deploy }) },
    compose: {
      ...settingsOf(flags, session.io.env),
      ...(await readEnvFile(session, envFile)),
      ...(file && { composeFiles: [...file] }),
    },
  });
};

const valuesOption = () =>
  new Option('--with-values', 'Include values, but no secrets; needs the developer role, and is audited');
const envFileOption = () => repeatable('--env-file <file>', "Store the variables of this file ('-' for stdin)");
const withEnvFlags = (command: Command) =>
  withApplyFlags(command).addOption(
    new Option('--no-deploy', 'Only save the change for the next deploy; creates the stack if needed').conflicts([
      'dryRun',
      'detach',
      'healthyDeadline',
    ]),
  );

/** Adds the subcommands of `shoal stack` that work on a stack's stored source. */
export function addSourceCommands(stack: Command, handle: Handle): void {
  const env = stack.command('env').description("Manage a stack's variables");
  const named = (parent: Command, name: string, text: string) =>
    parent.command(name).description(text).argument('<stack>');
  handle(named(env, 'ls', "List a stack's variables").addOption(valuesOption()), list);
  handle(
    withEnvFlags(
      named(env, 'set', 'Store variables and deploy the change')
        .argument('[variable...]', 'NAME=VALUE, or NAME to read its value from a prompt or stdin')
        .addOption(envFileOption())
        .addOption(repeatable('--from-file <name=file>', 'Store the exact content of a file as one variable')),
    ),
    set,
  );
  handle(withEnvFlags(named(env, 'rm', 'Remove variables and deploy the change').argument('<variable...>')), remove);
  const promotion = named(stack, 'promote', "Deploy a stack's files and image digests to another stack")
    .argument('<target>', 'Keeps its variables, secrets, routes and replica counts; created if it does not exist')
    .addOption(option('--deploy <number>', 'Deploy to promote (default: what runs now)', wholeNumber('deploy', 1, 1e9)))
    .addOption(
      repeatable('-f, --file <file>', 'Stored Compose file of either stack to use (default: those of the first)'),
    )
    .addOption(envFileOption())
    .addOption(profileOption())
    .addOption(routeOption());
  handle(withApplyFlags(withChangeFlags(withSettingsFlags(promotion))), promote);
}
