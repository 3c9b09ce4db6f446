import type { Run } from './run.ts';

// A rename switches a stack between `shop` and `shop-renamed`. Users and checks know it as `shop` throughout, and requests and
// responses are translated. So every invariant follows a stack across its names.

const SUFFIX = '-renamed';

export const secondNameOf = (stack: string): string => stack + SUFFIX;

export const firstNameOf = (stack: string): string => (stack.endsWith(SUFFIX) ? stack.slice(0, -SUFFIX.length) : stack);

/** Replaces the JSON strings that are the second name of a stack. */
export const withFirstNames = (json: string): string => json.replaceAll(/"([a-z]+)-renamed"/g, '"$1"');

/** Checks whether a member knows a stack by its second name now. */
export async function isRenamedOn({ world, renamed }: Run, host: string, stack: string): Promise<boolean> {
  if (!renamed.has(stack)) return false;
  const headers = { authorization: `Bearer ${world.adminToken}` };
  const path = `/v1/stacks/${secondNameOf(stack)}`;
  return (await world.send(host, { method: 'GET', path, headers, body: undefined }))?.status === 200;
}

/** Gives the stacks in a request the names that they have on a member. The target of a rename stays as it is. */
export async function withCurrentNames(run: Run, host: string, request: { path: string; body?: string | undefined }) {
  let { path, body } = request;
  for (const stack of run.renamed) {
    const before = '/stacks?/|/adoptions/|/webhooks/|[?&](stack|from)=';
    const inPath = new RegExp(`(?<=${before})${stack}(?=$|[/?&])|(?<=[?&]volume=)${stack}(?=%2F)`, 'g');
    const inBody = new RegExp(`(?<="(stack|from|as)":")${stack}(?=")`, 'g');
    const named = {
      path: path.replaceAll(inPath, secondNameOf),
      body: body?.replaceAll(inBody, secondNameOf),
    };
    if ((named.path !== path || named.body !== body) && (await isRenamedOn(run, host, stack))) ({ path, body } = named);
  }
  return { path, body };
}
