import { isSecretName } from '../foundation/names.ts';

// The readers here accept any text, and only give advice and defaults. The builder has the strict parser.

/** The files in which package managers replace `${NAME}` with a variable. */
export const INSTALL_FILES = ['.npmrc', '.yarnrc.yml', 'requirements.txt'];
/** A step has these already, and breaks without them. */
const OWN_VARIABLE = /^(PATH|HOME|PWD|USER)$/i;
/** The secrets that are configuration files, and the variables in which package managers expect their paths. */
const FILE_VARIABLES = new Map([
  ['NPMRC', 'NPM_CONFIG_USERCONFIG'],
  ['NETRC', 'NETRC'],
]);

const linesOf = (text: string): string[] => text.split(/\r?\n/).filter((line) => !/^\s*[#;]/.test(line));

/** Lists the words of all instructions of one kind, without quotes. */
const wordsOf = (dockerfile: string, keyword: string): string[] =>
  linesOf(dockerfile)
    .join('\n')
    .replace(/\\[ \t]*\n/g, ' ')
    .split('\n')
    .flatMap((line) => {
      const [first = '', ...words] = line.replace(/["']/g, '').trim().split(/\s+/);
      return first.toUpperCase() === keyword ? words : [];
    });

/** Lists the names of a Dockerfile's `ARG` instructions. */
export const declaredArguments = (dockerfile: string): string[] => [
  ...new Set(wordsOf(dockerfile, 'ARG').flatMap((word) => /^([A-Za-z_]\w{0,127})(=|$)/.exec(word)?.[1] ?? [])),
];

/** Lists the IDs of the secrets that a Dockerfile mounts. As in BuildKit, the default is the name of the file. */
export function mountedSecrets(dockerfile: string): string[] {
  const ids = wordsOf(dockerfile, 'RUN')
    .filter((word) => word.startsWith('--mount=') && /[=,]type=secret(,|$)/.test(word))
    .map((word) => /[=,]id=([^,]*)/.exec(word) ?? /[=,](?:target|dst|destination)=([^,]*)/.exec(word))
    .map((match) => match?.[1]?.split('/').at(-1) ?? '');
  return [...new Set(ids)].filter(isSecretName);
}

/** Lists the variables that the text of the `INSTALL_FILES` refers to. */
export function installVariables(text: string): string[] {
  const names = linesOf(text).flatMap((line) => line.match(/(?<=\$\{)[A-Za-z_]\w{0,127}/g) ?? []);
  return [...new Set(names)].filter((name) => !OWN_VARIABLE.test(name));
}

/** Lists the variables that hold a secret in a generated step: `npm-token` is `NPM_TOKEN`. */
export const variablesOfSecret = (id: string): string[] =>
  [...new Set([id.toUpperCase().replace(/\W/g, '_'), id])].filter(
    (name) => /^[A-Za-z_]\w*$/.test(name) && !OWN_VARIABLE.test(name),
  );

/**
 * Returns the flags of a `RUN` instruction that mount secrets, and the start of a shell command that exports them.
 * Docker 20.10 has no `env=` for such a mount. Neither text has a value, so the image's history has none.
 */
export function secretSetupOf(ids: readonly string[] = []): { mounts: string; exports: string } {
  const assignments = ids.flatMap((id) => {
    const ofFile = FILE_VARIABLES.get(id.toUpperCase());
    if (ofFile !== undefined) return `${ofFile}=/run/secrets/${id}`;
    return variablesOfSecret(id).map((name) => `${name}="$(cat /run/secrets/${id})"`);
  });
  return {
    mounts: ids.map((id) => `--mount=type=secret,id=${id},mode=0444 `).join(''),
    exports: assignments.length > 0 ? `export ${assignments.join(' ')}; ` : '',
  };
}
