import { gunzipSync } from 'node:zlib';
import Type from 'typebox';
import { Check } from 'typebox/value';
import { formatNotice } from '../../../protocol/compose/format-notice.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import {
  BUILT_IN_LIBRARY,
  type Template,
  type TemplateLibraryRecord,
  TemplateName,
  type TemplateSummary,
  templateLimits,
} from '../../../protocol/schemas/stacks/template.ts';
import { builtInTemplates } from '../../../protocol/templates/built-in.ts';
import { convertTemplate } from '../../../protocol/templates/convert-template.ts';
import { summarizeTemplate } from '../../../protocol/templates/header.ts';
import { templateNotFound } from '../../../protocol/templates/template-not-found.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { chunksOf, libraryRecords } from './records.ts';

type Reader = { readonly records: CatalogView };

const Texts = Type.Array(Type.Tuple([TemplateName, Type.String()]), { maxItems: templateLimits.perLibrary });

/** The texts are unpacked only for one request. A summary is kept as long as its library's record. */
const summaries = new WeakMap<TemplateLibraryRecord, TemplateSummary[]>();

/** Returns the name and the text of each template. @throws ShoalError not-ready */
function unpack({ records }: Reader, library: TemplateLibraryRecord): [string, string][] {
  const chunks = chunksOf(records, library);
  if (chunks === undefined) throw new ShoalError('not-ready', msg('catalog.not-synced'));
  const packed = Buffer.from(chunks.join(''), 'base64');
  const texts: unknown = JSON.parse(gunzipSync(packed, { maxOutputLength: templateLimits.libraryBytes }).toString());
  if (!Check(Texts, texts)) throw new Error(`template library ${library.name} is damaged`);
  return texts;
}

const summarize = (library: string, texts: readonly [string, string][]) =>
  texts.map(([name, text]) => summarizeTemplate(library, name, text));

export function listTemplates(deps: Reader): TemplateSummary[] {
  const added = deps.records.listReadable(libraryRecords.prefix()).flatMap(({ value }) => {
    const list = summaries.get(value) ?? summarize(value.name, unpack(deps, value));
    summaries.set(value, list);
    return list;
  });
  return [...summarize(BUILT_IN_LIBRARY, Object.entries(builtInTemplates)), ...added];
}

export function getTemplate(deps: Reader, library: string, name: string): Template {
  const id = `${library}/${name}`;
  const record = deps.records.get(libraryRecords.key({ name: library }));
  const texts = library === BUILT_IN_LIBRARY ? Object.entries(builtInTemplates) : record && unpack(deps, record);
  const text = new Map(texts).get(name);
  if (text === undefined) throw new ShoalError('not-found', templateNotFound(id));
  const converted = convertTemplate(text);
  if ('error' in converted)
    throw new ShoalError('conflict', msg('templates.invalid', { id, reason: formatNotice(converted.error) }));
  const { entries: _, ...details } = converted;
  return { ...summarizeTemplate(library, name, text), ...details, text };
}
