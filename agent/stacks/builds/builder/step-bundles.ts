import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreMissing } from './step-cgroup.ts';

/** What the runc bundle of a running step says about it. */
export interface StepBundle {
  /** Its hosts file. Undefined if it has mounted something else there, and empty if it has just ended. */
  readonly hosts: string | undefined;
  /** One of them is the name under which Docker lists the step on its network. */
  readonly hookArgs: readonly string[];
}

interface BundleConfig {
  readonly mounts: readonly { readonly source?: string }[];
  readonly hooks?: Readonly<Record<string, readonly { readonly args?: string[] }[]>>;
}

/** Returns the directory in which BuildKit keeps the bundles. */
export const bundlesIn = (dataRoot: string): string => join(dataRoot, 'buildkit', 'executor');

/** Lists the ids of all running steps, including those of builds that Shoal did not start. */
export const listBundles = async (bundles: string): Promise<string[]> =>
  (await readdir(bundles, { withFileTypes: true })).filter((each) => each.isDirectory()).map(({ name }) => name);

/** Reads a step's bundle. Returns undefined if it is incomplete or gone. */
export async function readBundle(bundles: string, id: string): Promise<StepBundle | undefined> {
  const config = await readFile(join(bundles, id, 'config.json'), 'utf8').catch(ignoreMissing);
  // The file ends with a newline once it is complete.
  if (!config?.endsWith('\n')) return undefined;
  const { mounts, hooks = {} } = JSON.parse(config) as BundleConfig;
  const path = mounts.find(({ source }) => source?.startsWith(join(bundles, 'hosts')))?.source;
  return {
    hosts: path && ((await readFile(path, 'utf8').catch(ignoreMissing)) ?? ''),
    hookArgs: Object.values(hooks)
      .flat()
      .flatMap(({ args = [] }) => args),
  };
}
