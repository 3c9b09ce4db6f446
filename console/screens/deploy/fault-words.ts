import { Locale } from 'typebox/system';
import type { Errors } from 'typebox/value';
import { NAME_PATTERN } from '../../../protocol/schemas/common.ts';
import { formatBytes, formatCores, writeDuration } from '../../../protocol/units.ts';
import { language, t } from '../../text/text.ts';

type Fault = ReturnType<typeof Errors>[number];

/** Describes a schema error in the current language, with limits in the units that the form uses. */
export function wordsOf(fault: Fault): string {
  const { keyword, instancePath } = fault;
  if (keyword === 'boolean')
    return t(instancePath.startsWith('/spec/env/') ? 'deploy.envFault' : 'deploy.unknownField');
  if (keyword === 'type') return t('deploy.typeFault', { type: [fault.params.type].flat().join(', ') });
  if (keyword === 'pattern') return patternWords(fault.params.pattern, instancePath);
  if (keyword === 'minimum') return t('deploy.atLeast', { least: quantity(fault.params.limit, instancePath) });
  if (keyword === 'maximum') return t('deploy.atMost', { most: quantity(fault.params.limit, instancePath) });
  return language.value === 'zh' ? Locale.zh_Hans(fault) : fault.message;
}

function patternWords(pattern: string | RegExp, place: string): string {
  if (pattern === NAME_PATTERN) return t('deploy.nameFault');
  return t(place.endsWith('/image') ? 'deploy.imageFault' : 'deploy.patternFault');
}

function quantity(limit: number | bigint, place: string): string {
  const number = Number(limit);
  if (place.endsWith('Bytes')) return formatBytes(number);
  if (place.endsWith('Ms')) return writeDuration(number);
  return place.endsWith('cpuMilli') ? formatCores(number) : String(number);
}
