import Type from 'typebox';
import { Name } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { StackNotice } from '../stacks/stack-document.ts';

export const RenameRequest = requestBody('RenameRequest', {
  name: Type.String({ ...Name, description: 'The new name of the stack.' }),
});

export const RenamePlan = Type.Object(
  {
    addresses: Type.Array(Type.Object({ from: Type.String(), to: Type.String() }), {
      description: 'The default host names and internal names that change.',
    }),
    notices: Type.Array(StackNotice, { description: 'What restarts, and what contains a name that changes.' }),
  },
  { $id: 'RenamePlan' },
);
export type RenamePlan = Type.Static<typeof RenamePlan>;

export const stackRenameCommands = [command('stack.rename', { stack: Name, ...RenameRequest.properties })] as const;
