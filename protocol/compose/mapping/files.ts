import { posix } from 'node:path';
import { isSecretName } from '../../foundation/names.ts';
import { limits } from '../../limits.ts';
import { msg } from '../../messages/message.ts';
import type { BuildSecret } from '../../schemas/stacks/build-context.ts';
import type { StackDocument } from '../../schemas/stacks/stack-document.ts';
import type { FileSpec } from '../../schemas/workloads/file.ts';
import type { SecretRef } from '../../schemas/workloads/secret-ref.ts';
import { formatBytes } from '../../units.ts';
import { compact } from './compact.ts';
import { type Context, customNameOf } from './context.ts';
import type { Field } from './field.ts';
import { secretNameOf } from './names.ts';

/** Returns a path from the project's directory, such as `./data`, so that it is the same in every checkout. */
export function projectPathOf({ project }: Context, path: string): string {
  const relative = posix.relative(project.directory, posix.resolve(project.directory, path));
  return /^\.\.(\/|$)/.test(relative) ? relative : `./${relative}`;
}

/** Lists the files below a directory. Returns undefined if a version cannot hold them. */
export function listDirectory({ files }: Context, directory: string): string[] | undefined {
  const found: string[] = [];
  const queue = [directory];
  let totalBytes = 0;
  for (const path of queue) {
    const stat = files.stat(path);
    if (stat?.kind === 'directory') {
      if (stat.isPartial) return undefined;
      const names = files.list(path);
      // This also ends a loop of symbolic links.
      if (queue.length + names.length > 2 * limits.files) return undefined;
      queue.push(...names.map((name) => posix.join(path, name)));
    } else if (stat?.kind === 'file' && stat.sizeBytes <= limits.fileBytes) {
      totalBytes += stat.sizeBytes;
      found.push(path);
    } else return undefined;
  }
  return found.length <= limits.files && totalBytes <= limits.versionFileBytes ? found : undefined;
}

function encode({ budget }: Context, field: Field, content: Uint8Array): string | undefined {
  budget.bytes -= content.length;
  if (budget.bytes >= 0) return Buffer.from(content).toString('base64');
  return field.error(msg('mapping.files-too-large', { max: formatBytes(limits.appFileBytes) }));
}

function readBase64(context: Context, field: Field, source: string, purpose?: 'secret'): string | undefined {
  const maxBytes = purpose ? limits.secretBytes : limits.fileBytes;
  if (context.budget.bytes < 0) return undefined;
  const stat = context.files.stat(source);
  const path = projectPathOf(context, source);
  if (stat?.kind === 'file' && stat.sizeBytes > maxBytes)
    return field.error(msg('mapping.file-too-large', { path, max: formatBytes(maxBytes) }));
  const content = stat?.kind === 'file' ? context.files.read(source, purpose) : undefined;
  return content === undefined
    ? field.error(msg('mapping.file-unreadable', { path }))
    : encode(context, field, content);
}

/** Only the executable bit is kept, because the others depend on the umask of the checkout. */
const modeOf = ({ files }: Context, source: string | undefined) =>
  source !== undefined && (files.stat(source)?.mode ?? 0) & 0o100 ? { mode: '0555' } : {};

/** Reads a local file that is mounted at `path`. */
export const shipFile = (context: Context, field: Field, source: string, path: string): FileSpec => ({
  path,
  ...modeOf(context, source),
  contentBase64: readBase64(context, field, source) ?? '',
});

/** Reports a service whose files fit in a version one by one, but not together. */
export function checkFileTotal(service: Field, files: readonly FileSpec[]): void {
  const sizeBytes = files.reduce((sum, { contentBase64 = '' }) => sum + Buffer.byteLength(contentBase64, 'base64'), 0);
  if (sizeBytes > limits.versionFileBytes || files.length > limits.files)
    service.error(msg('mapping.service-files', { count: limits.files, max: formatBytes(limits.versionFileBytes) }));
}

function contentOf(context: Context, definition: Field, purpose?: 'secret'): string | undefined {
  const file = definition.get('file').text();
  if (file) return readBase64(context, definition.get('file'), file, purpose);
  const name = definition.get('environment').text();
  const text =
    (name ? context.project.variable(name, definition.at, purpose) : undefined) ?? definition.get('content').text();
  if (text !== undefined) return encode(context, definition, Buffer.from(text));
  return definition.error(name ? msg('mapping.variable-unset', { name }) : msg('mapping.no-content'));
}

/** A repository or a promotion has no secret files, so a secret that the stack has already stands in for a missing one. */
function secretValueOf(context: Context, definition: Field, name: string): string | undefined {
  const { files, hasSecret, stack } = context;
  const file = definition.get('file').text();
  if (!hasSecret || !file || files.stat(file) !== undefined) return contentOf(context, definition, 'secret');
  const names = { path: projectPathOf(context, file), secret: `${stack}/${name}` };
  if (hasSecret(name)) definition.note(msg('sources.secret-of-stack', names));
  else definition.get('file').error(msg('sources.secret-missing', names));
  return undefined;
}

/** Maps the `secrets` and `configs` of a service. `definitions` are the secrets that the stack needs for it. */
export function mapSecretsAndConfigs(context: Context, service: Field) {
  const files: FileSpec[] = [];
  const secrets: SecretRef[] = [];
  const definitions: NonNullable<StackDocument['secrets']> = [];
  for (const [section, directory] of [
    ['secrets', '/run/secrets'],
    ['configs', '/'],
  ] as const) {
    for (const item of service.get(section).items()) {
      const source = item.get('source').text() ?? '';
      const definition = context.root.get(section, source);
      if (!definition.isSet) {
        item.error(msg('mapping.undefined', { name: source, section }));
        continue;
      }
      const target = posix.resolve(directory, item.get('target').text() || source);
      const access = compact({
        mode: item.get('mode').mode()?.padStart(4, '0'),
        uid: item.get('uid').number(),
        gid: item.get('gid').number(),
      });
      if (definition.get('file').isSet && access.mode === undefined) definition.note(msg('mapping.default-access'));
      const isExternal = definition.get('external').flag();
      if (section === 'configs' && !isExternal) {
        const contentBase64 = contentOf(context, definition) ?? '';
        files.push({ path: target, ...modeOf(context, definition.get('file').text()), ...access, contentBase64 });
        continue;
      }
      const name = secretNameOf(customNameOf(context, definition) ?? source);
      if (section === 'configs') definition.note(msg('mapping.external-config', { name }));
      const valueBase64 = isExternal ? undefined : secretValueOf(context, definition, name);
      secrets.push({ name, target, ...access });
      definitions.push({ name, ...compact({ valueBase64 }), at: definition.at });
    }
  }
  return { files, secrets, definitions };
}

/**
 * Maps an item of `build.secrets`. Its `file` is an absolute path. A missing value is no error here, because a promotion or a
 * change of variables loads the files without building. `checkBuilds` reports it.
 */
export function mapBuildSecret(context: Context, item: Field): BuildSecret | [] {
  const source = item.get('source').text() ?? '';
  const id = item.get('target').text() || source;
  if (!isSecretName(id)) return item.error(msg('mapping.invalid-secret-id')) ?? [];
  const definition = context.root.get('secrets', source);
  const variable = definition.get('environment').text();
  const file = definition.get('file').text();
  const secret = secretNameOf(customNameOf(context, definition) ?? source);
  if (definition.get('external').flag()) return { id, secret };
  if (file && context.files.stat(file) === undefined) return { id, file, secret };
  const isUnset = variable && context.project.variable(variable, definition.at, 'secret') === undefined;
  const valueBase64 = isUnset ? undefined : contentOf(context, definition, 'secret');
  return {
    id,
    ...(variable && { variable }),
    ...(file && { file }),
    ...(valueBase64 !== undefined && { valueBase64 }),
  };
}
