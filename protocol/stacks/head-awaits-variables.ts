import type { Stack } from '../schemas/stacks/stack.ts';
import type { StackSettings } from '../schemas/stacks/stack-source.ts';

/** Checks whether a change of variables should deploy a stack's latest commit: none runs yet, or it has failed for lack of them. */
export function headAwaitsVariables({ git, deploy }: Stack, { set = {}, setFromText = '' }: StackSettings): boolean {
  const names = new Set([...Object.keys(set), ...(setFromText.match(/(?<![\w.-])[\w.-]+(?= *=)/g) ?? [])]);
  const missing = (git?.push?.state === 'failed' && git.push.missingVariables) || [];
  return git !== undefined && (deploy === undefined || missing.some((name) => names.has(name)));
}
