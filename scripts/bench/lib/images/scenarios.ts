import { type Image, imageOf, randomLayer } from '../../../../test/framework/random-image.ts';
import { isQuick } from '../results.ts';
import type { Links } from './bounds.ts';

const MB = 1_000_000;
const SHRINK = isQuick ? 4 : 1;
const SLOW_SHARE = 0.2;

/** An image, a pull schedule and a network to measure. */
export interface Scenario {
  readonly name: string;
  /** Returns the image to pull, and optionally one that all hosts already have. A new seed gives new layers. */
  readonly images: (seed: string) => { readonly known?: Image; readonly image: Image };
  readonly apartMs: number;
  readonly links: (hosts: number, mbit: number) => Links;
}

const equal = (hosts: number, mbit: number): Links => ({
  originMbit: mbit,
  hostMbit: Array.from({ length: hosts }, () => mbit),
});

const layersOf = (seed: string, count: number, megabytes: number) =>
  Array.from({ length: count }, (_, index) => randomLayer(`${seed}-${index}`, megabytes * MB));

/** Two images of ten layers that differ in the top two. */
function versionsOf(seed: string, megabytes: number) {
  const layers = layersOf(seed, 10, megabytes / 10);
  return {
    known: imageOf(layers),
    image: imageOf([...layers.slice(0, 8), ...layersOf(`${seed}-next`, 2, megabytes / 10)]),
  };
}

/** The 1.25x target applies to the first scenario. The others show how different cases behave. */
export const scenarios: readonly Scenario[] = [
  {
    name: 'one layer',
    images: (seed) => ({ image: imageOf([randomLayer(seed, (200 * MB) / SHRINK)]) }),
    apartMs: 0,
    links: equal,
  },
  {
    name: 'many small layers',
    images: (seed) => ({ image: imageOf(layersOf(seed, 40 / SHRINK, 1)) }),
    apartMs: 0,
    links: equal,
  },
  {
    name: '200 MB in 20 layers',
    images: (seed) => ({ image: imageOf(layersOf(seed, 20 / SHRINK, 10)) }),
    apartMs: 0,
    links: equal,
  },
  {
    name: '200 MB in 100 layers',
    images: (seed) => ({ image: imageOf(layersOf(seed, 100 / SHRINK, 2)) }),
    apartMs: 0,
    links: equal,
  },
  { name: 'next version', images: (seed) => versionsOf(seed, 80 / SHRINK), apartMs: 0, links: equal },
  { name: 'next version of 200 MB', images: (seed) => versionsOf(seed, 200 / SHRINK), apartMs: 0, links: equal },
  {
    name: 'staggered',
    images: (seed) => ({ image: imageOf([randomLayer(seed, (100 * MB) / SHRINK)]) }),
    apartMs: 2_000 / SHRINK,
    links: equal,
  },
  {
    name: 'one slow host',
    images: (seed) => ({ image: imageOf([randomLayer(seed, (48 * MB) / SHRINK)]) }),
    apartMs: 0,
    links: (hosts, mbit) => {
      const { originMbit, hostMbit } = equal(hosts - 1, mbit);
      return { originMbit, hostMbit: [...hostMbit, mbit * SLOW_SHARE] };
    },
  },
];
