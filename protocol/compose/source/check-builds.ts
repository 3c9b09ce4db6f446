import { posix } from 'node:path';
import { type Message, msg } from '../../messages/message.ts';
import type { StackNotice } from '../../schemas/stacks/stack-document.ts';
import { declaredArguments, installVariables, mountedSecrets, variablesOfSecret } from '../../stacks/build-inputs.ts';
import type { Build } from '../mapping/image.ts';
import { notice, noticeOf } from '../notices.ts';
import type { LoadedSource } from './load-source.ts';

/** How many names one notice lists. A repository chooses them. */
const NAMES_MAX = 16;

/** A build with the texts that say what it needs. */
export interface ReadBuild {
  readonly build: Build;
  /** Empty if it is generated. */
  readonly dockerfile: string;
  /** The text of its `INSTALL_FILES`. */
  readonly installFiles: string;
}

interface Target {
  readonly stack: string;
  readonly hasSecret: (name: string) => boolean;
  readonly linkedVariables?: readonly string[] | undefined;
  readonly isPreview?: boolean;
  readonly isComposeGenerated?: boolean;
}

/** Reports the secrets that have no value, and the secrets and arguments that builds ask for and do not get. It names no value. */
export function checkBuilds(
  builds: readonly ReadBuild[],
  { source, project }: Pick<LoadedSource, 'source' | 'project'>,
  target: Target,
): StackNotice[] {
  const variables = source.variables.flatMap(({ name, value }) => (value ? name : []));
  const hasValue = (name: string) =>
    variables.includes(name) || target.linkedVariables?.includes(name) || target.hasSecret(name);
  const unpassed = builds.flatMap(({ build: { args, withheld = [] }, dockerfile }) =>
    declaredArguments(dockerfile).filter(
      (name) => !Object.hasOwn(args, name) && !withheld.includes(name) && hasValue(name),
    ),
  );
  const ofSecrets = builds.flatMap((each) => {
    const at = project?.locate(['services', each.build.service, 'build']);
    const errors = target.isPreview ? [] : missingValues(each.build, source.root, target);
    return [
      ...errors.map((error) => notice('error', error, at)),
      ...secretWarnings(each, target).map((warning) => notice('warning', warning, at)),
    ];
  });
  return [
    ...new Map(ofSecrets.map((each) => [each.detail, each])).values(),
    ...noticeOf('note', [...new Set(unpassed)].slice(0, NAMES_MAX), (names) =>
      msg('detect.variables-unpassed', { names }),
    ),
  ];
}

const missingValues = ({ secrets = [] }: Build, root: string, { stack, hasSecret }: Target): Message[] =>
  secrets.flatMap(({ id, valueBase64, variable, file, secret = '' }) => {
    if (valueBase64 !== undefined || hasSecret(secret)) return [];
    if (variable !== undefined) return msg('builds.variable-missing', { id, name: variable, stack });
    if (file === undefined) return msg('builds.secret-missing', { stack, name: secret });
    return msg('sources.secret-missing', { path: posix.relative(root, file), secret: `${stack}/${secret}` });
  });

function secretWarnings({ build, dockerfile, installFiles }: ReadBuild, target: Target): Message[] {
  const ids = (build.secrets ?? []).map(({ id }) => id);
  const mounted = mountedSecrets(dockerfile);
  // A Dockerfile that names a variable sets it in its own way.
  const used = installVariables(installFiles).filter(
    (name) => !Object.hasOwn(build.args, name) && !dockerfile.includes(name),
  );
  const needed = dockerfile === '' ? used.filter((name) => !ids.flatMap(variablesOfSecret).includes(name)) : mounted;
  const names = [...new Set([...(target.isPreview ? ids : []), ...needed.filter((id) => !ids.includes(id))])];
  const [name] = names;
  if (name === undefined) {
    const [unmounted] = dockerfile !== '' && mounted.length === 0 ? [...used, ...ids] : [];
    return unmounted === undefined ? [] : [msg('detect.secret-unmounted', { name: unmounted })];
  }
  const params = { names: names.slice(0, NAMES_MAX) };
  if (target.isPreview) return [msg('previews.no-build-secrets', params)];
  const next = { ...params, name, stack: target.stack };
  return [msg(target.isComposeGenerated ? 'detect.secret-unset' : 'detect.secret-undeclared', next)];
}
