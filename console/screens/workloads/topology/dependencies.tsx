import type { Layout } from './layout.ts';

/** Draws the dependencies of a layout as arrows. The boxes also name them, for screen readers. */
export const Dependencies = ({ layout: { paths }, id }: { readonly layout: Layout; readonly id: string }) =>
  paths.length === 0 ? null : (
    <svg class="graph-edges graph-dependency" aria-hidden="true">
      <marker id={`arrow-${id}`} markerWidth="5" markerHeight="5" refX="5" refY="2.5">
        <polygon points="0,0 5,2.5 0,5" />
      </marker>
      {paths.map((path) => (
        <path key={path} d={path} marker-end={`url(#arrow-${id})`} />
      ))}
    </svg>
  );
