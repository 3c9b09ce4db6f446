import { isSecretName } from '../foundation/names.ts';
import type { SecretRef } from '../schemas/workloads/secret-ref.ts';

export const SECRET_REF_SYNTAX = 'NAME, NAME,env=VAR or NAME[,target=PATH][,uid=UID][,gid=GID][,mode=0400]';

/** Returns the path at which a secret is mounted in the container, or undefined if it is an environment variable. */
export function secretPathOf({ name, env, target = name }: SecretRef): string | undefined {
  if (env !== undefined) return undefined;
  return target.startsWith('/') ? target : `/run/secrets/${target}`;
}

/** Parses the notation `SECRET_REF_SYNTAX`. Like Docker, it also accepts `source=NAME`. Returns undefined if the text is invalid. */
export function parseSecretRef(text: string): SecretRef | undefined {
  const [first = '', ...options] = text.split(',');
  const ref: SecretRef = { name: first.replace(/^(source|src)=/, '') };
  for (const option of options) {
    const [, key, value = ''] = /^(\w+)=(.+)$/.exec(option) ?? [];
    if (key === 'env' || key === 'target') ref[key] = value;
    else if ((key === 'uid' || key === 'gid') && /^\d{1,10}$/.test(value)) ref[key] = Number(value);
    else if (key === 'mode' && /^0?[0-7]{3}$/.test(value)) ref.mode = value.padStart(4, '0');
    else return undefined;
  }
  return isSecretName(ref.name) ? ref : undefined;
}

/** Writes a reference in the notation that `parseSecretRef` reads. */
export const writeSecretRef = ({ name, ...options }: SecretRef): string =>
  [name, ...Object.entries(options).map(([key, value]) => `${key}=${value}`)].join(',');
