import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatNotice } from '../../../protocol/compose/format-notice.ts';
import { checkTemplate } from '../../../protocol/templates/check-template.ts';
import { convertTemplate } from '../../../protocol/templates/convert-template.ts';
import { readHeader } from '../../../protocol/templates/header.ts';
import { countReasons } from './compose-corpus.ts';
import { round, table } from './results.ts';

/** Stands in for what a user enters. It is valid as text, as a port and as a count. */
const ANSWER = '47';

function check(text: string) {
  const template = convertTemplate(text);
  const { variables = [], sites = [] } = 'error' in template ? {} : template;
  const required = variables.filter(({ kind }) => kind === 'required');
  const set = Object.fromEntries(required.map(({ name }) => [name, ANSWER]));
  const { document, notices } = checkTemplate(text, 'bench', { set });
  return {
    isAccepted: document !== undefined,
    needsInput: required.length > 0,
    hasUrl: sites.length > 0,
    isIgnored: readHeader(text).get('ignore') === 'true',
    errors: notices.filter(({ level }) => level === 'error'),
  };
}

/** Checks each template of a checkout of Coolify, or of a directory, as `shoal stack config --template` does. Nothing is deployed. */
export function measureTemplates(root: string) {
  const directory = existsSync(join(root, 'templates/compose')) ? join(root, 'templates/compose') : root;
  const results = globSync('*.{yml,yaml}', { cwd: directory })
    .sort()
    .map((file) => ({ file, ...check(readFileSync(join(directory, file), 'utf8')) }));
  if (results.length === 0) throw new Error(`${directory} has no templates.`);
  const totalsOf = (all: typeof results) => {
    const accepted = all.filter(({ isAccepted }) => isAccepted);
    const withoutInput = accepted.filter(({ needsInput }) => !needsInput).length;
    return {
      found: all.length,
      accepted: accepted.length,
      acceptedPercent: round((100 * accepted.length) / all.length, 1),
      withoutInput,
      withoutInputPercent: round((100 * withoutInput) / all.length, 1),
      withUrl: accepted.filter(({ hasUrl }) => hasUrl).length,
    };
  };
  const totals = { all: totalsOf(results), offered: totalsOf(results.filter(({ isIgnored }) => !isIgnored)) };
  const refused = results.filter(({ isAccepted }) => !isAccepted);
  const reasons = countReasons(refused);
  table('templates', totals);
  table('reason for refusal', reasons);
  return {
    ...totals,
    reasons,
    refused: Object.fromEntries(refused.map(({ file, errors }) => [file, errors.map(formatNotice)])),
  };
}
