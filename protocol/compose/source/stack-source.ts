import type { BuiltImage, SourceFile, StackVariable } from '../../schemas/stacks/stack-source.ts';

interface Sealable {
  /** Whether it has been used only as a secret. It then serves nothing else, so that no plan or export can show it. */
  readonly isSealed?: boolean;
}

export interface StoredFile extends SourceFile, Sealable {
  /** Whether it is an env file other than those with the project's variables. */
  readonly isOfService?: boolean;
}

export interface StoredVariable extends StackVariable, Sealable {
  /** Whether its value is kept if the stack loses the whole env file. That is so once a file has referred to it by name. */
  readonly isKeepable?: boolean;
  /** Whether its value came from an env file that is not stored. The next env file that lacks it deletes it. */
  readonly isOfEnvFile?: boolean;
  /** Whether it appears only in the names of images. */
  readonly isImageOnly?: boolean;
}

/** Everything from which a stack can be planned again, without its client or its repository. */
export interface StackSource {
  /** The absolute path to which all others are relative. No agent reads it. */
  readonly root?: string;
  /** What the loader has read. Directories that are copied to volumes may be partial. */
  readonly files: readonly StoredFile[];
  readonly composeFiles: readonly string[];
  readonly envFiles: readonly string[];
  readonly profiles: readonly string[];
  /** As `APP=NAME:PORT`. */
  readonly routes: readonly string[];
  readonly variables: readonly StoredVariable[];
  readonly images: readonly BuiltImage[];
  /** Whether a service gets all variables that were set. */
  readonly passesAll?: boolean;
  /** The files of all secrets, including those that no active service uses. */
  readonly secretPaths?: readonly string[];
  readonly commit?: string | undefined;
}

export const EMPTY_SOURCE: StackSource = {
  files: [],
  composeFiles: [],
  envFiles: [],
  profiles: [],
  routes: [],
  variables: [],
  images: [],
};

/** Checks whether a source has Compose files. Otherwise it holds only values and options. */
export const hasFiles = ({ files }: Pick<StackSource, 'files'>): boolean =>
  files.some(({ kind, holds }) => kind === 'file' && holds === undefined);
