import { Locale } from 'typebox/system';
import type { Errors } from 'typebox/value';
import { APP_NAME_PATTERN, NAME_PATTERN } from '../../../../protocol/foundation/names.ts';
import { formatBytes, formatCores } from '../../../../protocol/units.ts';
import { formatRate, spellDuration } from '../../../format/quantity.ts';
import { language, t } from '../../../text/text.ts';

type SchemaError = ReturnType<typeof Errors>[number];

/** Describes a schema error in the current language, with limits in the units that the form uses. */
export function describeSchemaError(error: SchemaError): string {
  const { keyword, instancePath } = error;
  if (keyword === 'boolean')
    return t(instancePath.startsWith('/spec/env/') ? 'deploy.envError' : 'deploy.unknownField');
  if (keyword === 'type') return t('deploy.typeError', { type: [error.params.type].flat().join(', ') });
  if (keyword === 'pattern') return describePattern(error.params.pattern, instancePath);
  if (keyword === 'minimum') return t('deploy.atLeast', { min: quantity(error.params.limit, instancePath) });
  if (keyword === 'maximum') return t('deploy.atMost', { max: quantity(error.params.limit, instancePath) });
  return language.value === 'zh' ? Locale.zh_Hans(error) : error.message;
}

function describePattern(pattern: string | RegExp, pointer: string): string {
  if (pattern === NAME_PATTERN) return t('deploy.nameError');
  if (pattern === APP_NAME_PATTERN) return t('deploy.appNameError');
  return t(pointer.endsWith('/image') ? 'deploy.imageError' : 'deploy.patternError');
}

function quantity(limit: number | bigint, pointer: string): string {
  const number = Number(limit);
  if (pointer.endsWith('BytesPerS')) return formatRate(number);
  if (pointer.endsWith('Bytes')) return formatBytes(number);
  if (pointer.endsWith('Ms')) return spellDuration(number, language.value);
  return pointer.endsWith('Milli') ? formatCores(number) : String(number);
}
