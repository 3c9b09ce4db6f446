import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';

const HOST = String.raw`(?<host>[a-z0-9][\w.-]*|\[[0-9a-f:.]+\])`;
const USER = String.raw`(?:(?<user>\w[\w.-]*)@)?`;
const PATH = String.raw`(?!/?(?:-|%2d))[\w.~%+@=,()/-]+`;
/** Stricter than any URL parser, so that git, curl and ssh cannot see another host than the one that was checked. */
const FULL = new RegExp(
  String.raw`^(?<scheme>https?|ssh)://${USER}${HOST}(?::(?<port>\d{1,5}))?(?<path>/${PATH})$`,
  'i',
);
const SCP_STYLE = new RegExp(`^${USER}${HOST}:(?!//)(?<path>${PATH})$`, 'i');
const DEFAULT_PORTS = { http: 80, https: 443, ssh: 22 };

export interface GitUrl {
  readonly scheme: keyof typeof DEFAULT_PORTS;
  readonly user: string | undefined;
  /** A name, an IPv4 address in dotted form, or an IPv6 address in brackets. */
  readonly host: string;
  readonly port: number;
  /** It has no leading slash in `git@host:team/app.git`. */
  readonly path: string;
}

/** Parses an HTTP(S), SSH or scp-style URL. The error does not repeat it, as it may contain a password. @throws ShoalError invalid-request */
export function parseGitUrl(text: string): GitUrl {
  const parts = (FULL.exec(text) ?? SCP_STYLE.exec(text))?.groups ?? {};
  const scheme = (parts.scheme?.toLowerCase() ?? 'ssh') as GitUrl['scheme'];
  const host = URL.parse(`http://${parts.host ?? ''}`)?.hostname;
  const port = Number(parts.port ?? DEFAULT_PORTS[scheme]);
  const { user, path } = parts;
  // In an HTTP URL, the user is often a token, which every viewer of the definition could read.
  if (host && path && port >= 1 && port <= 65_535 && (scheme === 'ssh' || user === undefined))
    return { scheme, user, host, port, path };
  const detail = msg('build-source.invalid-url');
  throw new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer: '/git/url', detail }] });
}

/** Returns the host, with the port unless it is the default. */
export const authorityOf = ({ scheme, host, port }: GitUrl): string =>
  port === DEFAULT_PORTS[scheme] ? host : `${host}:${port}`;

export function formatGitUrl(url: GitUrl): string {
  const server = `${url.user === undefined ? '' : `${url.user}@`}${authorityOf(url)}`;
  return url.path.startsWith('/') ? `${url.scheme}://${server}${url.path}` : `${server}:${url.path}`;
}

/**
 * Resolves the URL of a submodule. Only one on the parent's server gets the parent's login. It also gets the parent's protocol, so
 * that a token works for a submodule that is declared with an SSH URL. @throws ShoalError invalid-request
 */
export function resolveSubmoduleUrl(parent: GitUrl, text: string): { url: GitUrl; hasParentLogin: boolean } {
  const onParentServer = (path: string) => ({
    url: parseGitUrl(formatGitUrl({ ...parent, path })),
    hasParentLogin: true,
  });
  if (/^\.\.?\//.test(text)) {
    const names = parent.path.split('/').filter((name) => name !== '');
    for (const name of text.split('/')) {
      if (name === '..') names.pop();
      else if (name !== '.') names.push(name);
    }
    return onParentServer(`${parent.path.startsWith('/') ? '/' : ''}${names.join('/')}`);
  }
  const url = parseGitUrl(text);
  if (url.host === parent.host && url.scheme === 'ssh' && parent.scheme !== 'ssh')
    return onParentServer(url.path.replace(/^\/?/, '/'));
  return { url, hasParentLogin: url.scheme === parent.scheme && authorityOf(url) === authorityOf(parent) };
}
