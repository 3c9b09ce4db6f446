import { shellQuote } from '../foundation/shell-quote.ts';
import type { Language } from '../schemas/stacks/build-detection.ts';
import { secretSetupOf } from '../stacks/build-inputs.ts';

/** The settings of a build that affect its generated Dockerfile. The recipe's schema has validated them. */
export interface DetectOptions {
  readonly baseImage?: string | undefined;
  readonly buildScript?: string | undefined;
  readonly startScript?: string | undefined;
  readonly args?: Readonly<Record<string, string>> | undefined;
  readonly secrets?: readonly string[] | undefined;
}

/** Lines of a Dockerfile. `false` and `undefined` are left out. */
export type Lines = readonly (string | false | undefined)[];

/** How to build and start a source in one language. */
export interface LanguagePlan {
  readonly language: Language;
  /** The Dockerfile, up to its port and command. */
  readonly lines: Lines;
  readonly port: number;
  /** The shell command to use if neither the recipe nor the Procfile has one. */
  readonly start: string | undefined;
  /** Whether `start` is known to be a web server. */
  readonly isServer?: boolean;
  /** A shell command that runs before the web process. */
  readonly beforeWeb?: string | undefined;
}

export const COPY = 'COPY --chown=1000:1000';

/** Writes arguments as JSON. Characters that a parser could take for the end of a line are escaped. */
export const execForm = (words: readonly string[]): string =>
  `[${words.map((word) => JSON.stringify(word)).join(', ')}]`.replace(
    /[\u007f-\u009f\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

/** Starts a stage on an official image, or on the recipe's, which may have its own user and entry point. */
export function from(official: string, { baseImage }: DetectOptions, stage?: string): Lines {
  const line = `FROM ${baseImage ?? official}${stage === undefined ? '' : ` AS ${stage}`}`;
  return baseImage === undefined ? [line] : [line, 'USER root', 'ENTRYPOINT []'];
}

/** Continues in `/app` without root. The ID is a number, because base images have different users and tools. */
export const AS_APP_USER: Lines = [
  'RUN mkdir -p /app /home/app && chown 1000:1000 /app /home/app',
  'ENV HOME=/home/app USER=app',
  'USER 1000:1000',
  'WORKDIR /app',
];

export const declareArgs = ({ args = {} }: DetectOptions): Lines =>
  Object.keys(args)
    .sort()
    .map((name) => `ARG ${name}`);

/** Writes a step that can read the recipe's secrets. `command` must not contain text from the source. */
export function run({ secrets }: DetectOptions, command: string, flags = ''): string {
  const { mounts, exports } = secretSetupOf(secrets);
  return `RUN ${mounts}${flags}${exports}${command}`;
}

/** Like `run`, for a user's script, which may contain any text. */
function runScript({ secrets }: DetectOptions, script: string, flags = ''): string {
  const { mounts, exports } = secretSetupOf(secrets);
  return `RUN ${mounts}${flags}${execForm(['/bin/sh', '-ec', exports + script.replaceAll('\r\n', '\n')])}`;
}

/** Writes the step that runs the recipe's build script, or else the detected command. */
export function buildStep(options: DetectOptions, detected?: string, flags = ''): string | undefined {
  const script = options.buildScript;
  if (!script) return detected && run(options, detected, flags);
  // A declared commit would make every push rebuild the image, so a script must name it.
  const commit = script.includes('SHOAL_GIT_COMMIT') ? 'ARG SHOAL_GIT_COMMIT\n' : '';
  return commit + runScript(options, script, flags);
}

/** Installs dependencies and copies the source. If `manifests` are all that the install reads, a change of code keeps it cached. */
export const installAndCopy = (install: string, manifests: readonly string[] | undefined): Lines =>
  manifests === undefined
    ? ['', `${COPY} . .`, install]
    : ['', `${COPY} ${manifests.join(' ')} ./`, install, '', `${COPY} . .`];

export const installPackages = (names: readonly string[]): string =>
  `RUN apt-get update && apt-get install -y --no-install-recommends ${names.join(' ')} \\\n  && rm -rf /var/lib/apt/lists/*`;

/** Writes a file without a heredoc, which Docker 20.10 does not support. */
export const writeFile = (path: string, lines: Lines): string =>
  ["RUN printf '%s\\n'", ...lines.flatMap((line) => (line ? shellQuote(line) : [])), `> ${path}`].join(' \\\n  ');
