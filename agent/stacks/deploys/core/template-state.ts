import type { InstalledTemplate, TemplateSite } from '../../../../protocol/schemas/stacks/template.ts';

/** What a stack's source remembers of its template. The values themselves are ordinary stored variables. */
export interface TemplateState extends InstalledTemplate {
  readonly sites: readonly TemplateSite[];
  /** Identifies the files as they were installed, so that later edits are noticed. */
  readonly filesDigest?: string | undefined;
  /** The routes that Shoal has added for the sites. One that the source lacks was removed by a user. */
  readonly routes: readonly string[];
  /** The values that Shoal has computed from routes or other variables. A variable that differs was set by a user. */
  readonly derived: Readonly<Record<string, string>>;
}
