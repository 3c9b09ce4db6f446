import { checkSettings } from '../../../protocol/compose/source/settings.ts';
import { exitCodes } from '../../../protocol/errors.ts';
import { isMapping } from '../../../protocol/foundation/setting-reader.ts';
import type { StackDocument } from '../../../protocol/schemas/stacks/stack-document.ts';
import { checkTemplate } from '../../../protocol/templates/check-template.ts';
import { type ConfigFlags, readVariables, settingsOf } from '../flags/stack.ts';
import { parseName } from '../parse/values.ts';
import type { Session } from '../session.ts';
import { printable } from '../view/format.ts';
import { stringify } from '../yaml.ts';
import { chooseTemplate } from './fetch-template.ts';
import { printNotices } from './print-notices.ts';
import { readSavedStack } from './read-stack.ts';

/** This is not valid base64, so the API refuses a document that contains it. */
const MASK = '(hidden; use --show-secrets)';

async function readTemplate(session: Session, flags: ConfigFlags, template: string, stack = 'example') {
  const settings = { ...settingsOf(flags, session.io.env), ...(await readVariables(session, flags.envFile)) };
  const { text } = await chooseTemplate(session, template);
  return checkTemplate(text, parseName(stack, 'stack'), checkSettings({ routes: [], profiles: [] }, settings));
}

/** Runs `shoal stack config`. It needs a mesh only for the template of a library. */
export async function showConfig(session: Session, flags: ConfigFlags, given: string | undefined): Promise<void> {
  const local = flags.template
    ? await readTemplate(session, flags, flags.template, given)
    : readSavedStack(given, flags, session.io.env);
  const { name, notices } = local;
  const { model, document } = flags.showSecrets ? local : withoutPasswords(local);
  if (document === undefined) session.exitCode = exitCodes.usage;
  const { json, quiet } = session.options;
  if (json)
    session.json({ name, model, document: document && (flags.showSecrets ? document : masked(document)), notices });
  else if (model !== undefined && !quiet)
    session.io.out.write(printable(stringify(model, { aliasDuplicateObjects: false })));
  printNotices(session, notices);
}

/** Replaces the passwords of basic authentication, and the options of volume plugins, with values that the API refuses. */
function withoutPasswords({ model, document }: Pick<ReturnType<typeof checkTemplate>, 'model' | 'document'>) {
  const mask = (user: unknown) =>
    isMapping(user) && 'password' in user ? { name: user.name, passwordHash: MASK } : user;
  const pluginOptions = new Set<unknown>([
    ...Object.values(isMapping(model?.volumes) ? model.volumes : {}).flatMap((volume) =>
      isMapping(volume) && (volume.driver || 'local') !== 'local' ? [volume.driver_opts] : [],
    ),
    ...(document?.volumes ?? []).map(({ plugin }) => plugin?.options),
  ]);
  const text = JSON.stringify({ model, document }, (key, value: unknown) => {
    if (isMapping(value) && pluginOptions.has(value)) return MASK;
    if (key !== 'basicAuth') return value;
    return Array.isArray(value) ? value.map(mask) : mask(value);
  });
  return JSON.parse(text) as { model: typeof model; document: typeof document };
}

function masked(document: StackDocument): StackDocument {
  const secrets = document.secrets?.map((secret) =>
    secret.valueBase64 === undefined ? secret : { ...secret, valueBase64: MASK },
  );
  return { ...document, ...(secrets && { secrets }) };
}
