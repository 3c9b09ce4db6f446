/** Returns the DNS names of an app, besides its aliases. Each of them also works with the prefixes `tasks.` and `N.`. */
export const appNamesOf = ({ stack, app }: { readonly stack: string; readonly app: string }) =>
  ({ short: app, qualified: `${app}.${stack}`, internal: `${app}.${stack}.internal` }) as const;
