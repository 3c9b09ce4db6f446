import { basename, resolve } from 'node:path';
import { exitCodes } from '../../../protocol/errors.ts';
import { formatMessage } from '../../../protocol/messages/message.ts';
import {
  BUILT_IN_LIBRARY,
  type InstalledTemplate,
  type Template,
  type TemplateChoice,
  templateLimits,
} from '../../../protocol/schemas/stacks/template.ts';
import { templateNotFound } from '../../../protocol/templates/template-not-found.ts';
import { ApiError, CliError, usageError } from '../cli-error.ts';
import { readText } from '../local-file.ts';
import type { Session } from '../session.ts';
import { fetchSource } from './fetch-source.ts';

/** Looks up `LIBRARY/NAME`. A plain name means the preferred template, the built-in one, or else the only one with that name. */
export async function fetchTemplate(session: Session, given: string, preferred?: string): Promise<Template> {
  const api = await session.api();
  const all = await api.list('listTemplates', { query: { search: given.slice(0, 256) } });
  const named = all.filter(({ id, name }) => given === id || given === name);
  const found =
    named.find(({ id }) => id === preferred) ??
    named.find(({ library }) => library === BUILT_IN_LIBRARY || named.length === 1);
  if (found) return api.call('getTemplate', { params: { library: found.library, template: found.name } });
  if (named.length > 0)
    throw usageError(
      `several libraries have the template ${given}`,
      `use one of: ${named.map(({ id }) => id).join(', ')}`,
    );
  const similar = all.slice(0, 5).map(({ id }) => id);
  throw new CliError(exitCodes.notFound, formatMessage(templateNotFound(given)), {
    ...(similar.length > 0 && { next: `similar: ${similar.join(', ')}` }),
  });
}

/** Returns the template that `--template` names: a local file, or one of the mesh. */
export async function chooseTemplate(session: Session, given: string, preferred?: string): Promise<TemplateChoice> {
  if (/\.ya?ml$/.test(given)) {
    const text = await readText(session.io.in, resolve(given), templateLimits.sizeBytes);
    return {
      id: basename(given)
        .replace(/[^\w.-]/g, '_')
        .slice(-200),
      text,
    };
  }
  const { id, text } = await fetchTemplate(session, given, preferred);
  return { id, text };
}

/** Returns the template of a stack. A stack whose source cannot be read must still be shown and removed, so it has none. */
export async function installedTemplateOf(session: Session, stack: string): Promise<InstalledTemplate | undefined> {
  try {
    return (await fetchSource(session, stack)).template;
  } catch (error) {
    if (error instanceof ApiError) return undefined;
    throw error;
  }
}

/** Checks whether a library has another version of an installed template. */
export async function hasUpdate(session: Session, { id, digest }: InstalledTemplate): Promise<boolean> {
  const all = await (await session.api()).list('listTemplates', { query: { search: id } });
  return all.some((each) => each.id === id && each.digest !== digest);
}
