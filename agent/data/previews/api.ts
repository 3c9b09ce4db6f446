import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Previews, PreviewsChange } from '../../../protocol/schemas/data/preview.ts';
import type { CommandContext } from '../../foundation/catalog/api.ts';

/** What routes use of the previews module. Every method throws a ShoalError unless the stack follows a branch. */
export interface PreviewsApi {
  readonly previews: {
    get(stack: string): Previews;
    /** Returns the command for a change, with its variables encrypted. */
    setCommand(stack: string, change: PreviewsChange): CommandOf<'previews.set'>;
    /** Enables the stack's webhook if it has none, and adds it to the repository. Returns its URL. */
    addWebhook(stack: string, origin: string, context: CommandContext): Promise<string>;
  };
}
