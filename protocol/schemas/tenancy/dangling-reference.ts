import Type from 'typebox';
import { AppName, Name } from '../foundation/common.ts';

/** Something that an app needs to start containers, and that is missing from the catalog. */
export const DanglingReference = Type.Object({
  stack: Name,
  app: AppName,
  kind: Type.Enum(['stack', 'cluster', 'version', 'file', 'secret', 'volume', 'network', 'image']),
  name: Type.String(),
});
export type DanglingReference = Type.Static<typeof DanglingReference>;
