import type {
  FetchedLibrary,
  LibraryValues,
  Template,
  TemplateSummary,
} from '../../../protocol/schemas/stacks/template.ts';

/** What routes use of the templates module. */
export interface TemplatesApi {
  readonly templates: {
    /** @throws ShoalError not-ready */
    list(): Promise<readonly TemplateSummary[]>;
    /** @throws ShoalError not-found, or conflict if the template is invalid */
    get(library: string, name: string): Promise<Template>;
    /** Reads and packs the templates of a library's latest commit. @throws ShoalError */
    fetchLibrary(library: LibraryValues, signal: AbortSignal): Promise<Required<FetchedLibrary>>;
  };
}
