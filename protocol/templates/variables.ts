import type { LoadContext } from '../compose/loader/load-context.ts';
import { checkDepth } from '../compose/loader/load-error.ts';
import { entriesOf, itemsOf, mapChildren, type Node } from '../compose/loader/tree.ts';
import type { SourceLocation } from '../schemas/stacks/stack-document.ts';
import type { TemplateSite, TemplateVariable } from '../schemas/stacks/template.ts';
import { plainText } from './header.ts';
import { isRandomVariable, isTokenVariable, parseAddressVariable, SIGNING_KEY } from './magic-variables.ts';

/** One use of a variable. `operator` is empty, or as in Compose: `-`, `+` or `?`, each with or without a colon. */
export interface Reference {
  readonly name: string;
  readonly operator: string;
  readonly operand: string;
  readonly at: SourceLocation;
}

type Rewrite = (reference: Reference) => string | undefined;

function closingBrace(text: string, start: number): number | undefined {
  for (let index = start, open = 1; index < text.length; index++) {
    if (text[index] === '{') open++;
    else if (text[index] === '}' && --open === 0) return index;
  }
  return undefined;
}

/** Replaces references, the inner ones first. What is malformed stays, and the loader reports it. */
function rewriteText(text: string, at: SourceLocation, rewrite: Rewrite, context: LoadContext, depth = 0): string {
  checkDepth(depth, at);
  context.spend('characters', text.length, at);
  const start = /\$(?:\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(:?[-+?]|(?=\})))/g;
  let result = '';
  let position = 0;
  for (let match = start.exec(text); match !== null; match = start.exec(text)) {
    const [, plain, name = plain, operator = ''] = match;
    if (name === undefined) continue;
    const end = plain ? start.lastIndex - 1 : closingBrace(text, start.lastIndex);
    if (end === undefined) break;
    const operand = plain ? '' : rewriteText(text.slice(start.lastIndex, end), at, rewrite, context, depth + 1);
    const replacement = rewrite({ name, operator, operand, at }) ?? `\${${name}${operator}${operand}}`;
    context.spend('values', 1, at);
    context.spend('characters', replacement.length, at);
    result += text.slice(position, match.index) + replacement;
    position = end + 1;
    start.lastIndex = position;
  }
  return result + text.slice(position);
}

function rewriteTree(node: Node, rewrite: Rewrite, context: LoadContext): Node {
  if (typeof node.value === 'string') return { ...node, value: rewriteText(node.value, node.at, rewrite, context) };
  return mapChildren(node, (item) => rewriteTree(item, rewrite, context));
}

/** Returns the entries of a service's `environment`, in either syntax. `value` is null if an entry only names a variable. */
export function environmentOf(environment: Node | undefined): [string, Node][] {
  const listed = itemsOf(environment).map((item): [string, Node] => {
    const [name = '', ...rest] = String(item.value).split('=');
    return [name, { at: item.at, value: rest.length === 0 ? null : rest.join('=') }];
  });
  return [...entriesOf(environment), ...listed];
}

/** Lists the references of a service or another part of a file. */
export function referencesOf(node: Node, environments: readonly (Node | undefined)[], context: LoadContext) {
  const references = environments
    .flatMap(environmentOf)
    .flatMap(([name, { value, at }]): Reference[] =>
      value === null && /^\w+$/.test(name) ? [{ name, operator: '', operand: '', at }] : [],
    );
  rewriteTree(node, (reference) => void references.push(reference), context);
  return references;
}

/**
 * In Coolify, the text of `${NAME:?text}` is a suggested value. In Compose it is an error message. It is taken as a value unless it
 * reads like a message, or would be a password that everyone knows.
 */
const isSuggestion = ({ name, operator, operand }: Reference): boolean =>
  operator.endsWith('?') &&
  operand !== '' &&
  !/pass|secret|token|key/i.test(name) &&
  !/[a-z] [a-z]|requir|error|missing|unset/i.test(operand);

const hasDefault = (reference: Reference): boolean =>
  (reference.operator.endsWith('-') && reference.operand !== '') || isSuggestion(reference);

/** Returns the comment at the end of a line. */
function commentOf(line = ''): string | undefined {
  const start = line.indexOf(' # ');
  const isQuoted = start >= 0 && ['"', "'"].some((quote) => line.slice(0, start).split(quote).length % 2 === 0);
  return start < 0 || isQuoted ? undefined : plainText(line.slice(start + 3));
}

/** Describes the variables of a template. A comment describes the outermost variable at the end of its line. */
export function describeVariables(
  references: readonly Reference[],
  sites: readonly TemplateSite[],
  text: string,
): TemplateVariable[] {
  const lines = text.split('\n');
  const lastOfLines = new Map(references.map(({ name, at }) => [at.line, name]));
  const comments = new Map(
    [...lastOfLines].flatMap(([line, name]) => {
      const comment = commentOf(lines[line - 1]);
      return comment ? [[name, comment]] : [];
    }),
  );
  const uses = Map.groupBy(references, ({ name }) => name);
  const siteNames = new Set(sites.map(({ name }) => name));
  uses.delete('COMPOSE_PROJECT_NAME');
  if (uses.keys().some(isTokenVariable) && !uses.has(SIGNING_KEY)) uses.set(SIGNING_KEY, []);
  return [...uses].map(([name, own]): TemplateVariable => {
    const demand = own.find((each) => each.operator.endsWith('?') && !isSuggestion(each));
    const description = comments.get(name) ?? plainText(demand?.operand ?? '');
    const described = { name, ...(description && { description }) };
    if (isRandomVariable(name) || isTokenVariable(name)) return { ...described, kind: 'generated' };
    if (siteNames.has(parseAddressVariable(name)?.name ?? '')) return { ...described, kind: 'url' };
    const preset = own.find(hasDefault)?.operand;
    if (preset !== undefined) return { ...described, kind: 'optional', default: preset };
    return { ...described, kind: demand ? 'required' : 'optional' };
  });
}

/** Gives every use of a variable its default, because a default holds for the whole stack in Coolify, but for one use in Compose. */
export function withSharedDefaults(root: Node, variables: readonly TemplateVariable[], context: LoadContext): Node {
  const optional = new Map(variables.flatMap((each) => (each.kind === 'optional' ? [[each.name, each]] : [])));
  const rewrite: Rewrite = (reference) => {
    const { name, operator, operand } = reference;
    const variable = optional.get(name);
    if (variable === undefined || /[-+]/.test(operator)) return undefined;
    return `\${${name}:-${isSuggestion(reference) ? operand : (variable.default ?? '')}}`;
  };
  return rewriteTree(root, rewrite, context);
}
