import { portIn } from './procfile.ts';

const LINE_LENGTH_MAX = 4_096;
/** Official images that expose port 80 themselves. */
const WEB_SERVER = /(^|\/)((nginx|httpd|caddy|wordpress)([:@]|$)|php:.*apache)/;
const NOT_HTTP = [22, 443, 8_443, 9_229];

interface Stage {
  readonly exposed?: number | undefined;
  readonly guessed?: number | undefined;
}

/**
 * Finds the HTTP port of a Dockerfile's last stage: from `EXPOSE`, or else from `PORT`, the command or the base image.
 * It accepts any text. The builder has the strict parser.
 */
export function exposedPort(dockerfile: string): number | undefined {
  const stages = new Map<string, Stage>();
  const variables = new Map<string, string>();
  let name = '';
  for (const line of dockerfile.replace(/\\\r?\n/g, ' ').split('\n')) {
    const [keyword = '', ...words] =
      line
        .slice(0, LINE_LENGTH_MAX)
        .replace(/\$\{?(\w+)(?::?-(\w*))?\}?/g, (_, key: string, fallback = '') => variables.get(key) ?? fallback)
        .match(/[^\s,[\]]+/g)
        ?.map((word) => word.replace(/["']/g, '')) ?? [];
    const stage = stages.get(name);
    const guess = (port: number | undefined) => stages.set(name, { ...stage, guessed: port ?? stage?.guessed });
    if (/^FROM$/i.test(keyword)) {
      const [base = '', , alias = ''] = words.filter((word) => !word.startsWith('--'));
      name = alias.toLowerCase();
      stages.set(name, stages.get(base.toLowerCase()) ?? (WEB_SERVER.test(base) ? { guessed: 80 } : {}));
    } else if (/^(ENV|ARG)$/i.test(keyword)) {
      for (const pair of words[0]?.includes('=') ? words : [words.join('=')]) {
        const [key = '', value] = pair.split('=', 2);
        if (value !== undefined) variables.set(key, value.slice(0, 64));
        if (key === 'PORT') guess(portIn(pair));
      }
    } else if (/^(CMD|ENTRYPOINT)$/i.test(keyword)) guess(portIn(` ${words.join(' ')}`));
    else if (/^EXPOSE$/i.test(keyword)) {
      const ports = words.map((word) => Number(/^(\d+)(\/tcp)?$/i.exec(word)?.[1]));
      const exposed = stage?.exposed ?? ports.find((port) => port > 0 && port < 65_536 && !NOT_HTTP.includes(port));
      stages.set(name, { ...stage, exposed });
    }
  }
  return stages.get(name)?.exposed ?? stages.get(name)?.guessed;
}
