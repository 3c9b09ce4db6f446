import type { Command } from 'commander';
import { findEngine } from '../../../../protocol/data/database-engines.ts';
import type { TemplateVariable } from '../../../../protocol/schemas/stacks/template.ts';
import { type Handle, type Handler, positionals } from '../../command-module.ts';
import { fetchTemplate } from '../../stack/fetch-template.ts';
import { printable } from '../../view/format.ts';
import { fieldLines, tableLines } from '../../view/table.ts';

const SHOWN_LENGTH_MAX = 80;
const KINDS: readonly TemplateVariable['kind'][] = ['required', 'url', 'generated', 'optional'];

const shortened = (text = ''): string =>
  text.length > SHOWN_LENGTH_MAX ? `${text.slice(0, SHOWN_LENGTH_MAX - 3)}...` : text;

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
    'no template matches; a mesh admin can add more with: shoal stack template library set NAME --url URL',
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
}
