import type { ApiQuery } from '../../../../protocol/api-client.ts';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import type { Topic } from '../../../store/changes.ts';
import { useItem, useList } from '../../../store/resource.ts';

/** A volume's status and users are computed from hosts, operations and apps. */
const topics: readonly Topic[] = ['volumes', 'apps', 'hosts', 'members', 'operations'];

export const volumeName = ({ group, name }: Volume): string => `${group}/${name}`;

export const useVolumes = (query: ApiQuery<'listVolumes'> = {}) =>
  useList('listVolumes', { query, topics, keyOf: volumeName });

export const useVolume = (group: string, volume: string) => useItem('getVolume', { params: { group, volume }, topics });

export const useVolumePlugins = () => useList('listVolumePlugins', { topics, keyOf: ({ driver }) => driver });
