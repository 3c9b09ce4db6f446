import { resolve } from 'node:path';

/** Returns the start of a command line that runs in a folder of `examples/`, with the images of `RealCluster.pushImages`. */
export const inExample = (name: string): string[] => [
  'env',
  `--chdir=${resolve(import.meta.dirname, '../../examples', name)}`,
  ...['python', 'redis', 'postgres', 'nginx'].map(
    (image) => `${image.toUpperCase()}_IMAGE=127.0.0.1:5000/test/${image}:1`,
  ),
];
