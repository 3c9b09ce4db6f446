import { join, resolve } from 'node:path';
import { parse } from 'yaml';
import { parseName } from '../parse/values.ts';
import type { Session } from '../session.ts';
import { printable, printableLine } from '../view/format.ts';
import { writeExport } from './directory.ts';
import { exportDocument, exportFiles, findPasswords, readExport, SCHEMA_FILE } from './export-config.ts';
import { configSchemaText } from './json-schema.ts';
import { Mesh, type Scope } from './mesh.ts';

export interface ExportFlags {
  readonly team?: string;
  readonly stack?: string;
  readonly output?: string;
  readonly withValues?: boolean;
}

const NEVER_EXPORTED = "data, images, users' passwords, tokens, SSH keys, invitations, silences and cordons";

/** Runs `shoal export`. */
export async function runExport(
  session: Session,
  { team, stack, output, withValues = false }: ExportFlags,
): Promise<void> {
  const api = await session.api();
  const scope = scopeOf(stack, team);
  // A misspelled name must not give an empty export.
  if (stack) await api.call('getStack', { params: { stack } });
  if (team) await api.call('getTeam', { params: { team } });
  const found = await readExport(await Mesh.read(api, { scope, withValues }), scope);
  const document = output === undefined ? exportDocument(found, withValues) : '';
  const files = output === undefined ? [] : exportFiles(found, withValues);
  if (output !== undefined) {
    const schema = { path: SCHEMA_FILE, content: Buffer.from(configSchemaText()), mode: 0o644 };
    writeExport(resolve(output), describeScope(scope), [...files, schema], withValues);
  }
  const paths = files.map(({ path }) => join(output ?? '', path)).sort();
  const passwords = findPasswords(output === undefined ? [{ path: 'stdout', content: Buffer.from(document) }] : files);
  const omissions = [...found.omissions, NEVER_EXPORTED];
  if (session.options.json)
    session.json(output === undefined ? parse(document) : { files: paths, omissions, passwords });
  else if (output === undefined) session.io.out.write(session.io.out.isTty ? printable(document) : document);
  else session.lines(paths);
  // These also appear with -q and --json, because an export must not seem complete or safe if it is not.
  const warn = (text: string) => session.io.err.write(`${printableLine(text)}\n`);
  for (const text of found.omissions) warn(`left out: ${text}`);
  session.info(`never exported: ${NEVER_EXPORTED}`);
  for (const place of passwords)
    warn(`warning: ${place} seems to have a password; use a variable or a secret before you commit it`);
  if (withValues) warn('warning: the export has the values of variables; keep it out of git');
}

function scopeOf(stack: string | undefined, team: string | undefined): Scope {
  if (stack) return { stack: parseName(stack, 'stack') };
  return team ? { team: parseName(team, 'team') } : 'mesh';
}

function describeScope(scope: Scope): string {
  if (scope === 'mesh') return 'the mesh';
  return 'stack' in scope ? `stack ${scope.stack}` : `team ${scope.team}`;
}
