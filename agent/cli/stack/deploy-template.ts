import { exitCodes } from '../../../protocol/errors.ts';
import { readVariables, type StackDeployFlags, settingsOf } from '../flags/stack.ts';
import type { Session } from '../session.ts';
import { applyRequest } from './apply-request.ts';
import { chooseTemplate, installedTemplateOf } from './fetch-template.ts';

/** Runs `shoal stack deploy --template`. It sends no file or variable of this machine that a flag does not name. */
export async function deployTemplate(session: Session, flags: StackDeployFlags, stack: string, given: string) {
  const compose = { ...settingsOf(flags, session.io.env), ...(await readVariables(session, flags.envFile)) };
  const template = await chooseTemplate(session, given, (await installedTemplateOf(session, stack))?.id);
  session.info(`using template ${template.id}`);
  await applyRequest(session, flags, stack, { template, compose });
  if (flags.dryRun || flags.detach || session.exitCode !== exitCodes.ok) return;
  if ((await installedTemplateOf(session, stack))?.variables.some(({ kind }) => kind === 'generated'))
    session.info(`to read the generated passwords: shoal stack env ls ${stack} --with-values`);
}
