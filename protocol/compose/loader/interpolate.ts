import { type Message, msg } from '../../messages/message.ts';
import type { SourceLocation } from '../../schemas/stacks/stack-document.ts';
import { checkDepth, LoadError } from './load-error.ts';
import { mapChildren, type Node } from './tree.ts';

/** The part of a `Scope` that interpolation needs. It has no file access, so the console can provide one. */
export interface VariableScope {
  readonly variables: { get(name: string): string | undefined };
  readonly context: {
    readonly unsetVariables: { has(name: string): boolean; add(name: string): unknown };
    readonly keptEntries?: ReadonlyMap<string, string> | undefined;
    spend(kind: 'values' | 'characters', amount: number, at: SourceLocation): void;
    lookUp(
      variables: VariableScope['variables'],
      name: string,
      at: SourceLocation,
      use?: { fallback: string },
    ): string | undefined;
    report(level: 'error' | 'warning', at: SourceLocation, message: Message): void;
  };
}

/** Replaces the variables in all values of a tree. Keys are not interpolated. */
export function interpolateTree(node: Node, scope: VariableScope): Node {
  if (node.tag === '!reset') return { ...node, value: null };
  if (typeof node.value === 'string') return { ...node, value: interpolate(node.value, node.at, scope) };
  return mapChildren(node, (item) => interpolateTree(item, scope));
}

/** Replaces `$$`, `$NAME` and `${NAME}`, the latter also with the operators `-`, `+` and `?`, each with or without a colon. */
export function interpolate(text: string, at: SourceLocation, scope: VariableScope, depth = 0): string {
  checkDepth(depth, at);
  const reference = /\$(?:[${]|[A-Za-z_]\w*)/g;
  let result = '';
  let position = 0;
  for (let match = reference.exec(text); match !== null; match = reference.exec(text)) {
    let expression = match[0].slice(1);
    if (expression === '{') {
      const end = closingBrace(text, reference.lastIndex, at);
      expression = text.slice(reference.lastIndex, end);
      reference.lastIndex = end + 1;
    }
    scope.context.spend('values', 1, at);
    scope.context.spend('characters', expression.length, at);
    const value = match[0] === '$$' ? '$' : evaluate(expression, at, scope, depth);
    scope.context.spend('characters', value.length, at);
    result += text.slice(position, match.index) + value;
    position = reference.lastIndex;
  }
  return result + text.slice(position);
}

/** Finds the matching brace, or the last one if a default value has unbalanced braces. */
function closingBrace(text: string, start: number, at: SourceLocation): number {
  for (let index = start, open = 1; index < text.length; index++) {
    if (text[index] === '{') open++;
    else if (text[index] === '}' && --open === 0) return index;
  }
  const last = text.lastIndexOf('}');
  if (last < start) throw new LoadError(at, msg('loader.invalid-interpolation'));
  return last;
}

function evaluate(expression: string, at: SourceLocation, scope: VariableScope, depth: number): string {
  const { context, variables } = scope;
  const [head = '', name, colon, operator] = /^([A-Za-z_]\w{0,1023})(?:$|(:?)([-+?]))/.exec(expression) ?? [];
  if (name === undefined) throw new LoadError(at, msg('loader.invalid-interpolation'));
  const value = context.lookUp(variables, name, at, {
    fallback: operator === '-' ? expression.slice(head.length) : '',
  });
  const isSet = value !== undefined && !(colon && value === '');
  const operand = () => interpolate(expression.slice(head.length), at, scope, depth + 1);
  if (operator === '+') return isSet ? operand() : '';
  if (isSet) return value;
  if (operator === '-') return operand();
  if (operator === '?') {
    const reason = operand();
    context.report(
      'error',
      at,
      reason ? msg('loader.required-variable-reason', { name, reason }) : msg('loader.required-variable', { name }),
    );
  } else if (!context.unsetVariables.has(name)) {
    context.unsetVariables.add(name);
    context.report('warning', at, msg('loader.unset-variable', { name }));
  }
  return '';
}
