import type { StackApp } from '../../schemas/stacks/stack-document.ts';
import type { AppMode } from '../../schemas/workloads/app.ts';
import type { Project, ProjectFiles } from '../project.ts';
import type { Field } from './field.ts';

export interface MapOptions {
  readonly stack: string;
  /** Starts the names of the stack's networks, aliases and images, so that a rename keeps them. Default: its name. */
  readonly stackId?: string | undefined;
  readonly files: ProjectFiles;
  /** The files that are only searched, and so need not be stored. Default: `files`. */
  readonly searchedFiles?: ProjectFiles;
  /** Additional routes, as `APP=NAME:PORT`. */
  readonly routes?: readonly string[] | undefined;
  /** Checks whether the stack has a secret. */
  readonly hasSecret?: (name: string) => boolean;
  /** Checks whether an absolute path of the host was adopted as a volume of the stack. */
  readonly isVolume?: (path: string) => boolean;
  readonly linkedVariables?: readonly string[] | undefined;
}

/** What all steps of the mapping read. */
export interface Context extends MapOptions {
  readonly project: Project;
  readonly root: Field;
  readonly services: readonly Field[];
  /** How much more file content the stack may ship, and how much more is searched. */
  readonly budget: { bytes: number; searchedBytes: number };
}

/** A service, with the services that share its network and so become its sidecars. */
export interface App {
  readonly main: Field;
  readonly sidecars: readonly Field[];
  readonly mode: AppMode;
  readonly replicas: number;
}

export const containersOf = ({ main, sidecars }: App): Field[] => [main, ...sidecars];

export const isJob = ({ mode }: Pick<App, 'mode'>): boolean => mode === 'job' || mode === 'cron';

/** Returns the name that a file gives to a network, volume or secret, unless that is Compose's default name. */
export function customNameOf({ project }: Context, definition: Field): string | undefined {
  const name = definition.get('name').text() || undefined;
  if (definition.get('external').flag()) return name ?? definition.key;
  return name === `${project.name}_${definition.key}` ? undefined : name;
}

export type Route = NonNullable<StackApp['routes']>[number];
