import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type {
  Template,
  TemplateLibrary,
  TemplateLibraryChange,
  TemplateSummary,
} from '../../../protocol/schemas/stacks/template.ts';

/** What routes use of the templates module. */
export interface TemplatesApi {
  readonly templates: {
    /** @throws ShoalError not-ready */
    list(): Promise<readonly TemplateSummary[]>;
    /** @throws ShoalError not-found, or conflict if the template is invalid */
    get(library: string, name: string): Promise<Template>;
    libraries(): readonly TemplateLibrary[];
    /** Fetches the latest commit of a library, and returns the command that stores its templates. @throws ShoalError */
    libraryCommand(
      name: string,
      change: TemplateLibraryChange,
      signal: AbortSignal,
    ): Promise<CommandOf<'template-library.put'>>;
  };
}
