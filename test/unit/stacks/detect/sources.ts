import { IndexedTree } from '../../../../agent/stacks/builds/source/indexed-tree.ts';
import { memoryFile } from '../../../../protocol/build-context/file-tree.ts';

/** File contents by path. An object is written as JSON. */
export type Files = Readonly<Record<string, string | object>>;

export function treeOf(files: Files): IndexedTree {
  const tree = new IndexedTree(new Date(0));
  for (const [path, content] of Object.entries(files))
    tree.add(
      path,
      memoryFile(typeof content === 'string' || content instanceof Uint8Array ? content : JSON.stringify(content)),
    );
  return tree;
}
