import { optionFormats, optionNames } from '../../../../protocol/container-options.ts';
import type { FieldError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { isCapability } from './capabilities.ts';

/** Checks the notation of a spec's container options. The pointers start at the command's `spec` field. */
export function validateContainerOptions(spec: VersionSpec): FieldError[] {
  return optionNames.flatMap((name) => {
    const format = optionFormats[name];
    if (!('pattern' in format)) return [];
    return [spec[name] ?? []].flat().flatMap((value, index) => {
      const pointer = format.kind === 'list' ? `/spec/${name}/${index}` : `/spec/${name}`;
      const shown = String(value).slice(0, 80);
      if ((name === 'capAdd' || name === 'capDrop') && !isCapability(String(value)))
        return { pointer, detail: msg('apps.field-unknown-capability', { value: shown }) };
      if (format.pattern.test(String(value))) return [];
      return { pointer, detail: msg('apps.field-option-syntax', { value: shown, syntax: format.syntax }) };
    });
  });
}
