import type { ApiQuery } from '../../protocol/api-client.ts';
import type { Topic } from './changes.ts';
import { useItem, useList, useSyncedList } from './resource.ts';

/** Hooks for the resources that several screens use. */

const idOf = ({ id }: { readonly id: string }): string => id;
const nameOf = ({ name }: { readonly name: string }): string => name;
const containerTopics: readonly Topic[] = ['containers', 'hosts'];

export type AppName = { readonly stack: string; readonly app: string };

export const useHosts = () => useSyncedList('listHosts', ['hosts', 'members']);

export const useContainers = () => useSyncedList('listContainers', containerTopics);

/** Loads the containers of one host or app. */
export const useContainersOf = (query: ApiQuery<'listContainers'>) =>
  useList('listContainers', { query, topics: containerTopics, keyOf: idOf });

export const useApps = (selector?: string) =>
  useList('listApps', { query: { selector }, topics: ['apps'], keyOf: ({ stack, name }) => `${stack}/${name}` });

export const useApp = (params: AppName) => useItem('getApp', { params, topics: ['apps'] });

export const useVersions = (params: AppName) =>
  useList('listVersions', { params, topics: ['apps'], keyOf: ({ number }) => String(number) });

/** Loads the routes of one app or of all apps, without their traffic. */
export const useRoutes = (app?: AppName) =>
  useList('listRoutes', { query: { ...app }, topics: ['apps', 'members'], keyOf: idOf });

/** Loads the routes that fail most requests. */
export const useFailingRoutes = () =>
  useList('listRoutes', { query: { failing: true }, topics: ['apps', 'members'], keyOf: idOf }).value ?? [];

const stackTopics: readonly Topic[] = ['apps', 'operations', ...containerTopics];

/** Loads all stacks, also those without a source. */
export const useStacks = () => useList('listStacks', { topics: stackTopics, keyOf: nameOf });

export const useStack = (stack: string) => useItem('getStack', { params: { stack }, topics: stackTopics });

export const useAlerts = () => useList('listAlerts', { topics: ['apps'], pollMs: 10_000, keyOf: ({ id }) => id });

export const useClusters = () => useList('listClusters', { topics: ['apps', 'hosts'], keyOf: nameOf });

export const useImageUsage = () => useItem('getImageStorage', { topics: ['images', 'hosts'] });

export const useOperations = (query: ApiQuery<'listOperations'>) =>
  useList('listOperations', { query, topics: ['operations', 'containers', 'hosts'], keyOf: idOf });

/** Loads one operation. It also depends on `apps`, because a rollout's progress is stored in the app's record. */
export const useOperation = (operation: string) =>
  useItem('getOperation', { params: { operation }, topics: ['operations', 'apps', 'containers', 'hosts'] });

/** Loads the newest events that match the query, oldest first. */
export const useEvents = (query: ApiQuery<'listEvents'>) =>
  useList('listEvents', { query, topics: ['events'], keyOf: idOf });
