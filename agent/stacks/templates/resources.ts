import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { BUILT_IN_LIBRARY, templateLibraries } from '../../../protocol/schemas/stacks/template.ts';
import type { ResourcesApi } from '../../foundation/resources/api.ts';
import type { HooksOf } from '../../foundation/resources/serve-resource.ts';
import { invalidField, serveResource } from '../../foundation/resources/serve-resource.ts';
import { parseGitUrl } from '../builds/core/git-url.ts';
import type { TemplatesApi } from './api.ts';
import { chunkRecords, chunksOf, libraryRecords } from './records.ts';

const CHUNK_LENGTH = limits.recordBytes / 2;
const NOT_FETCHED = { commit: '', templates: 0, skippedCount: 0, skipped: [], digest: '' };

const hooks: HooksOf<typeof templateLibraries, TemplatesApi & ResourcesApi> = {
  topics: ['apps'],
  async prepare(values, { id: { name = '' }, before, isDryRun, platform, signal }) {
    if (name === BUILT_IN_LIBRARY) throw new ShoalError('invalid-request', msg('templates.library-reserved', { name }));
    if (parseGitUrl(values.url).scheme === 'ssh') throw invalidField('url', msg('templates.library-needs-http'));
    if (isDryRun) {
      const { commit, templates, skippedCount, skipped, digest } = before ?? NOT_FETCHED;
      return { ...values, commit, templates, skippedCount, skipped, digest };
    }
    const { packed, ...fetched } = await platform.templates.fetchLibrary(values, signal);
    const isStored = before?.digest === fetched.digest && chunksOf(platform.resources.view, before) !== undefined;
    return { ...values, ...fetched, ...(!isStored && { packed }) };
  },
  /** Moves the templates from the record into chunks, and deletes those of other versions. */
  decide({ before, after }, view) {
    const name = (after ?? before)?.name ?? '';
    const stale = view
      .list(chunkRecords.prefix(name))
      .filter(({ key }) => after === undefined || !key.startsWith(chunkRecords.prefix(name, after.digest)))
      .map(({ key }) => ({ key, value: undefined }));
    if (after?.packed === undefined) return stale;
    const { packed, ...value } = after;
    const count = Math.ceil(packed.length / CHUNK_LENGTH);
    const chunks = Array.from({ length: count }, (_item, index) => ({
      key: chunkRecords.key(name, value.digest, index),
      value: { text: packed.slice(index * CHUNK_LENGTH, (index + 1) * CHUNK_LENGTH), count },
    }));
    return [...chunks, { key: libraryRecords.key(value), value }, ...stale];
  },
  present: (libraries) => libraries.map(({ packed: _packed, ...library }) => library),
};

export const libraryResource = serveResource(templateLibraries, hooks);
