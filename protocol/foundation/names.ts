/** The syntax of names. This file imports nothing, so that the console can check names without loading the schemas. */

/** Matches a DNS label: lowercase letters, digits and dashes, with no dash at either end. Stacks, clusters and hosts have such names. */
export const NAME_PATTERN = '^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$';

/** The name of an app or a volume, without anchors. Unlike a DNS label, it may contain capitals, underscores and single dots. */
export const APP_NAME = '[A-Za-z0-9](?:(?:[A-Za-z0-9_-]|\\.(?!\\.)){0,61}[A-Za-z0-9_])?';
export const APP_NAME_PATTERN = `^${APP_NAME}$`;

/** Matches the name of a volume. Those of a per-replica mount have a suffix after the first: `data`, `data@1`, `data@2`. */
export const VOLUME_NAME_PATTERN = `^${APP_NAME}(@[a-z0-9][a-z0-9.-]{0,126})?$`;

const name = new RegExp(NAME_PATTERN);
const appName = new RegExp(APP_NAME_PATTERN);

/** Checks the name of a stack, cluster or host. */
export const isName = (text: string): boolean => name.test(text);

/** Checks the name of an app or a volume. */
export const isAppName = (text: string): boolean => appName.test(text);

const volumeName = new RegExp(VOLUME_NAME_PATTERN);
export const isVolumeName = (text: string): boolean => volumeName.test(text);

/** Converts an app's name to the characters of a DNS label. Different names can give the same result. */
export const toDnsLabel = (app: string): string => app.toLowerCase().replaceAll(/[_.]/g, '-');

/** Matches the name of a secret. It is also a file name, so it cannot start with a dot. */
export const SECRET_NAME_PATTERN = '^[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,127}$';
const secretName = new RegExp(SECRET_NAME_PATTERN);
export const isSecretName = (text: string): boolean => secretName.test(text);

/** The name of an HTTP header, by the token rule of RFC 9110, section 5.6.2. */
export const HEADER_NAME = "^[A-Za-z0-9!#$%&'*+.^_`|~-]{1,128}$";

/** Checks for a variable that Shoal gives to previews. Every app gets those, and their values are public. */
export const isPreviewVariable = (text: string): boolean => /^SHOAL_(PULL_REQUEST|PREVIEW_(HOST|URL))$/.test(text);

/** The name of a replica role. `tasks.APP` is another DNS name, and `none` removes the role of a route. */
export const ROLE_PATTERN = '^(?!(tasks|none)$)[a-z]([a-z0-9-]{0,29}[a-z0-9])?$';

export const isRoleName = (text: string): boolean => new RegExp(ROLE_PATTERN).test(text);
