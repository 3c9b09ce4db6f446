import { type OptionName, optionFormats, optionNames } from '../../../../protocol/container-options.ts';
import type { ContainerOptions } from '../../../../protocol/schemas/workloads/container-options.ts';
import { parseBytes, writeBytes } from '../../../../protocol/units.ts';
import { lines, parseInteger } from '../../../format/rules.ts';

/** The text of each container option's field. A list has one entry per line, and a toggle that is on is `true`. */
export type OptionDraft = Readonly<Record<OptionName, string>>;

export const optionDraftOf = (options: ContainerOptions = {}): OptionDraft =>
  Object.fromEntries(optionNames.map((name) => [name, writeOption(name, options[name])])) as OptionDraft;

function writeOption(name: OptionName, value: ContainerOptions[OptionName]): string {
  if (value === undefined || value === false) return '';
  return optionFormats[name].kind === 'size' ? writeBytes(Number(value)) : [value].flat().join('\n');
}

const parsers = {
  toggle: () => true,
  size: parseBytes,
  number: parseInteger,
  text: (text: string) => text.trim(),
  list: lines,
};

/** Parses the text of a field that is not empty. Returns undefined if it is invalid. */
export const parseOption = (name: OptionName, text: string): unknown => parsers[optionFormats[name].kind](text);
