import type { ExtraSpec, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { extrasOf } from '../../../../protocol/workloads/extra-containers.ts';
import { serverOf } from '../../../stacks/deploys/core/database-servers.ts';

/** Some images of SQL and document servers read these instead of their product's variables. */
const GENERIC_VARIABLE = /^(db|database)_/i;
const PASSWORD_NAME = /pass/i;
/** A URL tells a client where to connect, and that server may be outside the stack. */
const URL_VALUE = /^[a-z][\w+.:-]*:\/\//i;
/** Backup tools in the same container have the keys of a bucket. */
const FOREIGN_NAME = /aws|s3|backup|wal_?[eg]|smtp/i;

/**
 * Lists the texts from which the database servers in a spec take their passwords. Their copied data accepts no others.
 *
 * @param secretOf returns the value of a secret
 */
export function credentialsOf(spec: VersionSpec, secretOf: (name: string) => string | undefined): string[] {
  return [spec, ...extrasOf<ExtraSpec>(spec)].flatMap((container) => {
    const server = serverOf(container);
    if (server === undefined) return [];
    const { env = {}, secrets = [], files = [], command = [], entrypoint = [] } = container;
    const contents = files.map(({ contentBase64 = '' }) => Buffer.from(contentBase64, 'base64').toString());
    // A command or a script that creates users can read any variable.
    const scripts = [...command, ...entrypoint, ...contents];
    const isInScript = (name: string) => scripts.some((text) => text.includes(name));
    // A server that gets a whole env file also gets the passwords of other servers, which it does not read.
    const hasOwnPassword = Object.keys(env).some((name) => server.variable.test(name) && PASSWORD_NAME.test(name));
    const isSetting = (name: string) =>
      server.variable.test(name) || (server.path !== undefined && !hasOwnPassword && GENERIC_VARIABLE.test(name));
    const isRead = (name: string) => isInScript(name) || (isSetting(name) && !URL_VALUE.test(env[name] ?? ''));
    return [
      ...Object.entries(env).flatMap(([name, value]) => (isRead(name) && !FOREIGN_NAME.test(name) ? value : [])),
      ...secrets.flatMap(({ name }) => (FOREIGN_NAME.test(name) ? [] : (secretOf(name) ?? []))),
      ...scripts,
    ];
  });
}
