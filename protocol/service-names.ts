/** Returns the DNS names of an app, besides its aliases. Each of them also works with the prefixes `tasks.` and `N.`. */
export const serviceNamesOf = ({ group, app }: { readonly group: string; readonly app: string }) =>
  ({ short: app, qualified: `${app}.${group}`, internal: `${app}.${group}.internal` }) as const;
