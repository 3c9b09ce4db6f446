import type { ApiQuery } from '../../../../protocol/api-client.ts';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import type { Topic } from '../../../store/changes.ts';
import { useItem, useList } from '../../../store/resource.ts';

/** A volume's status and users are computed from hosts, operations and apps. */
const topics: readonly Topic[] = ['volumes', 'apps', 'hosts', 'members', 'operations'];

export const volumeName = ({ stack, name }: Volume): string => `${stack}/${name}`;

export const useVolumes = (query: ApiQuery<'listVolumes'> = {}) =>
  useList('listVolumes', { query, topics, keyOf: volumeName });

export const useVolume = (stack: string, volume: string) => useItem('getVolume', { params: { stack, volume }, topics });

export const useVolumePlugins = () => useList('listVolumePlugins', { topics, keyOf: ({ name }) => name });
