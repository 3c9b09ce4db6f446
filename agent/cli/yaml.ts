/**
 * Re-exports `yaml` for dynamic imports, which keep it out of the CLI's startup. Importing the package itself
 * dynamically does not work: the bundler would give it no named exports.
 */
export { parse, stringify } from 'yaml';
