import type { TemplateSite } from '../schemas/stacks/template.ts';

/** Returns, for each name, the site whose route gives it its URL. The other sites of that name are paths under it. */
export const mainSitesOf = (sites: readonly TemplateSite[]): TemplateSite[] =>
  [...new Set(sites.map(({ name }) => name))].flatMap((name) => {
    const own = sites.filter((site) => site.name === name);
    return own.find(({ path }) => path === undefined) ?? own.slice(0, 1);
  });
