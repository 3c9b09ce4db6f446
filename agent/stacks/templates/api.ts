import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type {
  Template,
  TemplateCatalog,
  TemplateCatalogChange,
  TemplateSummary,
} from '../../../protocol/schemas/stacks/template.ts';

/** What routes use of the templates module. */
export interface TemplatesApi {
  readonly templates: {
    /** @throws ShoalError not-ready */
    list(): Promise<readonly TemplateSummary[]>;
    /** @throws ShoalError not-found, or conflict if the template is invalid */
    get(catalog: string, name: string): Promise<Template>;
    catalogs(): readonly TemplateCatalog[];
    /** Fetches the latest commit of a catalog, and returns the command that stores its templates. @throws ShoalError */
    catalogCommand(
      name: string,
      change: TemplateCatalogChange,
      signal: AbortSignal,
    ): Promise<CommandOf<'template-catalog.put'>>;
  };
}
