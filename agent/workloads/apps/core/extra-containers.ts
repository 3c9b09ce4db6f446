import type { FieldError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { FileSpec } from '../../../../protocol/schemas/workloads/file.ts';
import type { StoredSpec, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import {
  extrasOf,
  extrasWithPointers,
  fromAllContainers,
  MAIN,
  mapExtras,
  PAUSE,
} from '../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView, DecideContext, Write } from '../../../foundation/catalog/core/verdict.ts';
import { storeFiles } from './files.ts';

/** Moves errors that were found in an extra container, as if it were the main one, to its own place in the request. */
export const atPointer = (pointer: string, errors: readonly FieldError[]): FieldError[] =>
  errors.map((error) => ({ ...error, pointer: error.pointer.replace(/^\/spec/, pointer) }));

/** Validates what concerns all containers of a replica together: their names and their scratch volumes. */
export function validateExtras(spec: VersionSpec): FieldError[] {
  const names = extrasOf(spec).map(({ name }) => name);
  const errors = extrasWithPointers(spec).flatMap(({ extra: { name }, pointer }, index): FieldError[] => {
    if (name === MAIN || name === PAUSE)
      return [{ pointer: `${pointer}/name`, detail: msg('apps.field-reserved-container-name', { name }) }];
    if (names.indexOf(name) === index) return [];
    return [{ pointer: `${pointer}/name`, detail: msg('apps.field-duplicate', { value: name }) }];
  });
  const scratch = new Set(fromAllContainers(spec, (container) => container.scratch).map(({ name }) => name));
  if (scratch.size > limits.scratchVolumes)
    errors.push({ pointer: '/spec/scratch', detail: msg('apps.field-scratch-count', { max: limits.scratchVolumes }) });
  return errors;
}

/** Converts a spec to its stored form: the file contents of all its containers move into records of their own. */
export function storeSpec(
  view: CatalogView,
  app: { readonly stack: string; readonly name: string },
  spec: VersionSpec,
  context: DecideContext,
): { readonly stored: StoredSpec; readonly writes: readonly Write[]; readonly fieldErrors: readonly FieldError[] } {
  const writes = new Map<string, Write>();
  const fieldErrors: FieldError[] = [];
  const store = <T extends { readonly files?: readonly FileSpec[] }>({ files: given, ...rest }: T, pointer: string) => {
    const { files, ...result } = storeFiles(view, app, given, context);
    for (const write of result.writes) writes.set(write.key, write);
    fieldErrors.push(...atPointer(pointer, result.fieldErrors));
    return { ...rest, ...(files === undefined ? {} : { files }) };
  };
  const { sidecars: _sidecars, initContainers: _inits, ...main } = spec;
  const stored: StoredSpec = { ...store(main, '/spec'), ...mapExtras(spec, store) };
  const files = fromAllContainers(stored, (container) => container.files);
  const sizeBytes = files.reduce((sum, file) => sum + file.sizeBytes, 0);
  if (fieldErrors.length === 0 && (files.length > limits.files || sizeBytes > limits.versionFileBytes)) {
    const detail = msg('apps.field-replica-files', { count: limits.files, max: limits.versionFileBytes });
    fieldErrors.push({ pointer: '/spec/files', detail });
  }
  return { stored, writes: [...writes.values()], fieldErrors };
}
