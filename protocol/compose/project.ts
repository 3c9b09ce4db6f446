import type { SourceLocation, StackNotice } from '../schemas/stacks/stack-document.ts';

/** The files that a Compose project may read: the client's disk, or the files of an API request. Paths are absolute POSIX paths. */
export interface ProjectFiles {
  /** Follows symbolic links. Returns undefined if nothing is there. */
  stat(path: string):
    | {
        readonly kind: 'file' | 'directory' | 'other';
        readonly sizeBytes: number;
        readonly mode: number;
        readonly uid?: number;
        readonly gid?: number;
        /** Set for a stored directory, if `list` returns only a part of it. */
        readonly isPartial?: boolean;
      }
    | undefined;
  /** Returns undefined if the file cannot be read. */
  read(path: string, purpose?: 'secret'): Uint8Array | undefined;
  /** Returns the sorted names in a directory. */
  list(path: string): readonly string[];
}

export interface LoadOptions {
  readonly files: ProjectFiles;
  /** The directory against which `composeFiles` and `envFiles` are resolved. */
  readonly workingDirectory: string;
  /** If empty, the files are found as Docker Compose finds them. */
  readonly composeFiles: readonly string[];
  /** Default: `.env` in the project's directory. */
  readonly envFiles?: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  /** Replace the entries of a service's env files. The project's `.env` gets them all, and then need not exist. */
  readonly stackVariables?: ReadonlyMap<string, string>;
  /** The values of variables that nothing else sets. */
  readonly keptVariables?: ReadonlyMap<string, string>;
  /** The values of the entries that an env file lists without one, and that nothing else sets. */
  readonly keptEntries?: ReadonlyMap<string, string>;
  /** The variables of linked databases. They get a placeholder, whatever else sets them. */
  readonly linkedVariables?: readonly string[] | undefined;
  readonly profiles?: readonly string[];
  /** Default: `COMPOSE_PROJECT_NAME`, the top-level `name`, or the name of the project's directory. */
  readonly name?: string;
}

export type Json = string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json };

/** Compose files after interpolation, merging and normalization. */
export interface Project {
  readonly name: string;
  readonly directory: string;
  /**
   * What `docker compose config --format json` prints, except that `$` is not escaped and that placeholders such as
   * `command: null` are not added. Unknown and `x-` keys are kept.
   */
  readonly model: { readonly [key: string]: Json };
  /** Returns the value of a variable, which may come from an env file. */
  variable(name: string, at: SourceLocation, purpose?: 'secret'): string | undefined;
  /** The services of inactive profiles, which are not in the model. */
  readonly inactive: readonly string[];
  /** Returns where a value of the model, or else its nearest parent, was written. */
  locate(path: readonly (string | number)[]): SourceLocation;
  /** Checks whether the source of a service's bind mount was written as a relative path. The model has the absolute one. */
  isRelativeBind(service: string, target: string): boolean;
}

/** One use of a variable. */
export interface Lookup {
  readonly name: string;
  readonly value: string | undefined;
  readonly at: SourceLocation | undefined;
  readonly purpose: 'secret' | undefined;
  /** Whether the value comes from `keptVariables`. */
  readonly isKept: boolean;
  /** What an expression has in place of an unset variable, as it is written. It is undefined for an entry such as `environment: [NAME]`. */
  readonly fallback: string | undefined;
}

/** What a load has used, as far as it got. Paths are absolute. */
export interface Usage {
  name?: string;
  /** Whether a service has `env_file: .env`, and so gets all `stackVariables`. */
  passesAll?: boolean;
  isEnvFileMissing?: boolean;
  composePaths: readonly string[];
  /** The env files that provide the project's variables. Later ones win. */
  readonly envPaths: string[];
  /** The entries of every env file, by its path. */
  readonly envFiles: Map<string, Map<string, string>>;
  readonly lookups: Lookup[];
  /** The variables that services get through `env_file`. */
  readonly passed: Set<string>;
  /** These include the secrets that no active service uses. */
  readonly secretPaths: Set<string>;
  readonly secretVariables: Set<string>;
}

/** `project` is absent if a notice is an error. */
export interface Loaded {
  readonly project?: Project;
  readonly usage: Usage;
  readonly notices: readonly StackNotice[];
}
