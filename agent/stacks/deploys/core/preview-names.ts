import { toDnsLabel } from '../../../../protocol/foundation/names.ts';
import type { IngressSettings } from '../../../../protocol/schemas/traffic/ingress.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { originOfName } from '../../../traffic/ingress/core/route-urls.ts';

const LABEL_LENGTH_MAX = 63;
/** Leaves room for the number, a suffix, and the name of an app or network. */
const PARENT_LENGTH_MAX = 30;

const cut = (text: string, length: number): string => text.slice(0, length).replace(/-+$/, '');

/** Returns the name of a preview. It needs a suffix only if the plain name is taken. */
export const previewNameOf = (parent: string, number: number, suffix?: string): string =>
  `${cut(parent, PARENT_LENGTH_MAX)}-pr-${number}${suffix === undefined ? '' : `-${suffix}`}`;

/** Checks whether `previewNameOf` could have returned a name. */
export const isPreviewName = (stack: string): boolean => /-pr-\d+(-[0-9a-f]{5})?$/.test(stack);

/** Returns a DNS label for a further site of a preview. `count` tells apart those that would get the same one. */
export function siteLabelOf(stack: string, app: string, count: number): string {
  const end = `${count > 1 ? `-${count}` : ''}-${stack}`;
  return `${cut(toDnsLabel(app), LABEL_LENGTH_MAX - end.length)}${end}`;
}

/** Checks whether a host name is STACK.DOMAIN or APP-STACK.DOMAIN. */
export function isPreviewHost(stack: string, domain: string | undefined, host = ''): boolean {
  const [label = '', ...rest] = host.split('.');
  return rest.join('.') === domain && (label === stack || label.endsWith(`-${stack}`));
}

/** Checks whether a host name is APP-STACK.DOMAIN. Users choose the names of forks, so they do not get STACK.DOMAIN, which could be `www`. */
export const isForkHost = (stack: string, domain: string | undefined, host = ''): boolean =>
  isPreviewHost(stack, domain, host) && host !== `${stack}.${domain}`;

/** Checks whether a network has a name that Compose files give to those of this stack. */
export const isPreviewNetwork = (stack: string, name: string): boolean =>
  name.startsWith(`${stack}--`) && !name.slice(stack.length + 2).includes('--');

/** Returns the network that a preview gets in place of the one that its file names. */
export const previewNetworkOf = (stack: string, name: string): string =>
  name === 'default' || isPreviewNetwork(stack, name) ? name : `${stack}--${hashHex(name).slice(0, 8)}`;

/** Returns the variables that tell a preview about itself. Its Compose files and its containers get them. */
export function previewVariablesOf(stack: string, number: number, settings: IngressSettings) {
  const host = `${stack}.${settings.domain ?? ''}`;
  return {
    SHOAL_PULL_REQUEST: String(number),
    SHOAL_PREVIEW_HOST: host,
    SHOAL_PREVIEW_URL: originOfName(host, settings),
  };
}
