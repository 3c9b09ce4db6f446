import type { Project } from './project.ts';

/** Throws unless something that was stored can be read again. */
export type DataCheck = () => Promise<void>;

/** Describes how to use an application. Its Compose file is in `stacks/NAME`. */
export interface Application {
  readonly name: string;
  /** The services with data. A drain must move a container of each. A prefix stands for any one of several equal members. */
  readonly dataServices: readonly string[];
  /** Whether one of its images comes from conda-forge. */
  readonly needsMicromamba?: boolean;
  /** Whether its file has templates, which Docker Compose does not expand. */
  readonly needsSwarm?: boolean;
  /** The value of `--route`. */
  readonly route?: string;
  /** Does what a user does in the project's folder before the first deploy. */
  prepare?(project: Project): Promise<void>;
  /** Throws unless the application serves its users. It changes nothing, and also works under Docker Compose. */
  probe(project: Project): Promise<void>;
  /** Does what a user does once after the first deploy, such as creating an account. */
  setUp?(project: Project): Promise<void>;
  /** Stores something new as a user would. `word` is unique, and consists of lowercase letters and digits. */
  store(project: Project, word: string): Promise<DataCheck>;
  /** Further tests, by title. They run in order, after all others. */
  readonly cases?: Readonly<Record<string, (project: Project) => Promise<void>>>;
  /** Whether a case turns a host off. Its cases then run alone, after those of other applications. */
  readonly cutsPower?: boolean;
}
