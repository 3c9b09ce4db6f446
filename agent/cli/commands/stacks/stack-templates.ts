import type { Command } from 'commander';
import { findEngine } from '../../../../protocol/database-engines.ts';
import type {
  TemplateLibrary,
  TemplateLibraryChange,
  TemplateVariable,
} from '../../../../protocol/schemas/stacks/template.ts';
import { type Handle, type Handler, positionals } from '../../command-module.ts';
import { readText } from '../../local-file.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { fetchTemplate } from '../../stack/fetch-template.ts';
import { count, formatAge, printable, shortHex } from '../../view/format.ts';
import { fieldLines, tableLines } from '../../view/table.ts';

interface LibraryFlags {
  readonly branch?: string;
  readonly directory?: string;
  readonly gitTokenFile?: string;
}

const TOKEN_BYTES_MAX = 1_024;
const SHOWN_LENGTH_MAX = 80;
const KINDS: readonly TemplateVariable['kind'][] = ['required', 'url', 'generated', 'optional'];
const REASONS: Readonly<Record<TemplateLibrary['skipped'][number]['reason'], string>> = {
  ignored: "marked with '# ignore: true'",
  'no-services': 'not a Compose file',
  'too-large': 'too large',
  'invalid-name': 'invalid or repeated name',
  'not-a-file': 'not a regular file',
};

const shortened = (text = ''): string =>
  text.length > SHOWN_LENGTH_MAX ? `${text.slice(0, SHOWN_LENGTH_MAX - 3)}...` : text;
const libraryOf = (args: readonly string[]): string => parseName(positionals(args)[0], 'library');

const listTemplates: Handler<object> = async (session, _flags, words) => {
  const search = words.join(' ');
  session.table(
    [
      { title: 'TEMPLATE', cell: ({ id }) => id },
      { title: 'CATEGORY', cell: ({ category }) => category },
      { title: 'DESCRIPTION', cell: ({ description }) => shortened(description) },
    ],
    await (await session.api()).list('listTemplates', { query: search ? { search } : {} }),
    ({ id }) => id,
    'no template matches; a mesh admin can add more with: shoal stack template library add NAME URL',
  );
  const engine = findEngine(search);
  if (engine !== undefined) session.info(`to create a database: shoal db create STACK/NAME --engine ${engine}`);
};

const showTemplate: Handler<{ readonly raw?: boolean }> = async (session, { raw }, args) => {
  const template = await fetchTemplate(session, positionals(args)[0]);
  if (session.options.json) return session.json(template);
  if (raw) return void session.io.out.write(printable(template.text));
  const { id, description, documentation, services, sites, variables } = template;
  const { paint } = session;
  const portsOf = (name: string) =>
    sites.flatMap(({ service, port, path = '' }) => (service === name ? port + path : []));
  const serviceLines = tableLines(
    [
      { title: 'SERVICE', cell: ({ name }) => name },
      { title: 'IMAGE', cell: ({ image }) => shortened(image) },
      { title: 'ROUTED PORT', cell: ({ name }) => portsOf(name).join(' ') },
    ],
    services,
    paint,
  );
  const variableLines = tableLines(
    [
      { title: 'VARIABLE', cell: ({ name }) => name },
      { title: 'KIND', cell: ({ kind }) => kind },
      { title: 'DEFAULT', cell: (variable) => shortened(variable.default) },
      { title: 'DESCRIPTION', cell: (variable) => variable.description },
    ],
    KINDS.flatMap((kind) => variables.filter((variable) => variable.kind === kind)),
    paint,
  );
  const fields = fieldLines(Object.entries({ template: id, description, documentation }), paint);
  session.lines([...fields, '', ...serviceLines, ...(variables.length > 0 ? ['', ...variableLines] : [])]);
  const [site] = sites;
  const route = site && `shoal stack deploy NAME --template ${id} --route ${site.service}=HOST-NAME:${site.port}`;
  session.info(printable(`to install it: ${route ?? `shoal stack deploy NAME --template ${id}`}`));
  if (variables.some(({ kind }) => kind === 'required'))
    session.info('give each required variable with: shoal stack deploy NAME --env VARIABLE=VALUE');
};

const listLibraries: Handler<object> = async (session) =>
  session.table(
    [
      { title: 'LIBRARY', cell: ({ name }) => name },
      { title: 'TEMPLATES', cell: ({ templates }) => templates, isNumber: true },
      { title: 'COMMIT', cell: ({ commit }) => shortHex(commit) },
      { title: 'UPDATED', cell: ({ updatedAt }) => formatAge(updatedAt, Date.now()), isNumber: true },
      { title: 'URL', cell: ({ url }) => url },
    ],
    await (await session.api()).list('listTemplateLibraries'),
    ({ name }) => name,
    'no libraries besides the built-in one; to add one: shoal stack template library add NAME URL',
  );

async function putLibrary(session: Session, library: string, body: TemplateLibraryChange): Promise<void> {
  session.info(`fetching library ${library}`);
  const saved = await (await session.api()).call('putTemplateLibrary', { params: { library }, body, isTransfer: true });
  for (const [reason, files] of Map.groupBy(saved.skipped, (each) => each.reason))
    session.info(`skipped (${REASONS[reason]}): ${printable(files.map(({ file }) => file).join(', '))}`);
  const unlisted = saved.skippedCount - saved.skipped.length;
  if (unlisted > 0) session.info(`skipped ${count(unlisted, 'more file')}`);
  session.done(
    `library ${library} has ${count(saved.templates, 'template')} from commit ${shortHex(saved.commit)}`,
    saved,
  );
}

const addLibrary: Handler<LibraryFlags> = async (session, { branch, directory, gitTokenFile }, args) => {
  const token = gitTokenFile && (await readText(session.io.in, gitTokenFile, TOKEN_BYTES_MAX)).trim();
  await putLibrary(session, libraryOf(args), {
    url: positionals(args)[1],
    ...(branch && { branch }),
    ...(directory && { directory }),
    ...(token && { token }),
  });
};

const removeLibrary: Handler<object> = async (session, _flags, args) => {
  const library = libraryOf(args);
  await (await session.api()).call('deleteTemplateLibrary', { params: { library } });
  session.done(`library ${library} removed; its installed stacks keep running`);
};

/** Adds `shoal stack template`. */
export function addTemplateCommands(stack: Command, handle: Handle): void {
  const template = stack.command('template').description('Find templates, and manage their libraries');
  handle(
    template.command('ls').description('List or search templates').argument('[word...]', 'Words to search for'),
    listTemplates,
  );
  handle(
    template
      .command('show')
      .description("Show a template's services and variables")
      .argument('<template>', 'NAME or LIBRARY/NAME')
      .option('--raw', "Print the template's file"),
    showTemplate,
  );
  const library = template.command('library').description('Manage the git repositories that provide templates');
  const named = (name: string, text: string) => library.command(name).description(text).argument('<library>');
  handle(library.command('ls').description('List template libraries'), listLibraries);
  handle(
    named('add', 'Add the templates of a git repository, or change the settings of a library')
      .argument('<url>', 'HTTP(S) URL of the repository')
      .option('--branch <name>', "Branch to read (default: the repository's default branch)")
      .option('--directory <path>', 'Directory of the templates (default: templates/compose, templates or the root)')
      .option('--git-token-file <file>', "File that contains the access token of a private repository ('-' for stdin)"),
    addLibrary,
  );
  handle(named('update', "Read a library's latest commit; installed stacks do not change"), (session, _flags, args) =>
    putLibrary(session, libraryOf(args), {}),
  );
  handle(named('rm', 'Remove a library; installed stacks keep running'), removeLibrary);
}
